using System.Collections.Immutable;
using Walrus.Broker.Services;
using Walrus.Cluster.Metadata;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka.Records;

/// <summary>Handles DeleteRecords by advancing log start offsets.</summary>
internal sealed class DeleteRecordsHandler(KafkaContext context) : IKafkaHandler
{
    /// <inheritdoc/>
    public IEnumerable<ApiKey> Keys => [ApiKey.DeleteRecords];

    /// <inheritdoc/>
    public async ValueTask<KafkaReply> HandleAsync(KafkaCall call)
    {
        TopicFinder finder = new(context);
        List<TopicItems<NewStart>> answers = [];
        foreach (TopicItems<RecordsBefore> topic in ((DeleteRecordsRequest)call.Fields).Topics)
        {
            (TopicMetadata? found, KafkaError error) = await finder.FindAsync(
                new TopicReference(Guid.Empty, topic.Topic), KafkaError.NotLeader, topic.Partitions.Select(static item => item.Partition));
            NewStart[] starts = found is null
                ? [.. topic.Partitions.Select(before => new NewStart(before.Partition, -1, error))]
                : await Task.WhenAll(topic.Partitions.Select(before => ValidateAsync(found, before, call.Left)));
            if (found is not null && starts.Any(static start => start.Error == KafkaError.None))
            {
                starts = await AdvanceAsync(found, starts);
            }

            answers.Add(new TopicItems<NewStart>(topic.Topic, starts));
        }

        return new KafkaReply(new DeleteRecordsResponse(answers));
    }

    private async Task<NewStart> ValidateAsync(TopicMetadata topic, RecordsBefore asked, CancellationToken cancellationToken)
    {
        const long All = -1;
        if (topic.IsInternal || topic.Find(new PartitionNumber(asked.Partition)) is null)
        {
            return new NewStart(asked.Partition, -1, KafkaError.UnknownTopicOrPartition);
        }

        if (!RecordDeletionService.IsAllowedIn(topic))
        {
            return new NewStart(asked.Partition, -1, KafkaError.PolicyViolation);
        }

        if (await context.Services.Fetch.ConfirmAsync(topic.PartitionId(asked.Partition), cancellationToken)
            is not { HighWatermark: var end })
        {
            return new NewStart(asked.Partition, -1, KafkaError.NotLeader);
        }

        return asked.Before > end.Value || asked.Before < All
            ? new NewStart(asked.Partition, -1, KafkaError.OffsetOutOfRange)
            : new NewStart(asked.Partition, asked.Before == All ? end.Value : asked.Before, KafkaError.None);
    }

    private async ValueTask<NewStart[]> AdvanceAsync(TopicMetadata topic, NewStart[] starts)
    {
        ImmutableArray<PartitionStart> advances =
        [
            .. starts.Where(static start => start.Error == KafkaError.None)
            .GroupBy(static start => start.Partition)
            .OrderBy(static same => same.Key)
                .Select(same => new PartitionStart(topic.PartitionId(same.Key), new Offset(same.Max(static start => start.Start)))),
        ];
        KafkaError error = AdminErrors.Of(await context.Services.Topics.DeleteRecordsAsync(advances));
        return
        [
            .. starts.Select(start => start.Error != KafkaError.None ? start
                : error != KafkaError.None ? new NewStart(start.Partition, -1, error)
                : start with
                {
                    Start = (context.View.State.FindPartition(topic.PartitionId(start.Partition))?.Start ?? new Offset(start.Start)).Value,
                }),
        ];
    }
}
