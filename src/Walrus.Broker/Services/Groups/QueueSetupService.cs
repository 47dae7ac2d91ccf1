using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Protocol;

namespace Walrus.Broker.Services;

/// <summary>Creates a queue with its dead letters. It changes nothing that exists, so it can be repeated.</summary>
internal sealed class QueueSetupService(
    IClusterView view, TopicService topics, LetterTopics letterTopics, QueueConfigService configs, QueueStarts starts, QueueRouter groups)
{
    /// <summary><paramref name="authorize"/> is called with the dead-letter topic.</summary>
    public async ValueTask<BrokerError?> CreateAsync(TopicName topic, CreateQueueRequest request, Func<TopicName, BrokerError?> authorize)
    {
        Result<QueueSettings> settings = await configs.FindAsync(request.Group);
        if (settings.Error is not null || !GroupAdminService.TryParseName(request.Group, out CursorName group))
        {
            return settings.Error ?? BrokerError.Invalid(GroupErrors.InvalidGroupName(request.Group));
        }

        TopicName letters = LetterTopics.NameOf(settings.Value, request.Group);
        if (letters == topic)
        {
            return BrokerError.Invalid($"invalid request: {letters} cannot be the dead-letter topic of {topic}; choose another group name");
        }

        if (request.Partitions is < 1 or > PartitionNumber.PartitionsMax)
        {
            return BrokerError.Invalid(ErrorTexts.InvalidPartitionCount);
        }

        Func<ValueTask<BrokerError?>>[] steps =
        [
            () => new(authorize(letters)),
            () => topics.EnsureAsync(topic, request.Partitions),
            () => letterTopics.EnsureAsync(letters),
            () => ConfigureAsync(request.Group, settings.Value, letters),
            () => CreateOffsetsAsync(topic, group),
        ];
        foreach (Func<ValueTask<BrokerError?>> step in steps)
        {
            if (await step() is { } error)
            {
                return error;
            }
        }

        return null;
    }

    /// <summary>Kafka's share consumers then get the retries of native ones.</summary>
    private async ValueTask<BrokerError?> ConfigureAsync(string group, QueueSettings stored, TopicName letters) =>
        await configs.SetDefaultsAsync(
            group,
            (QueueConfig.CopiesRecords, "true"),
            (QueueConfig.DeadLetterTopic, letters.Value),
            (QueueConfig.DeliveryLimit, $"{QueueSettings.NativeDeliveryLimit}"),
            (QueueConfig.Backoff, $"{Math.Min(QueueSettings.NativeBackoffMs, stored.Number(QueueConfig.BackoffMax))}"));

    /// <summary>The queue then has a lag before its first worker starts, and a Kafka consumer begins at the oldest record too.</summary>
    private async ValueTask<BrokerError?> CreateOffsetsAsync(TopicName topic, CursorName group)
    {
        if (view.State.FindTopic(topic) is not { } found)
        {
            return BrokerError.TopicGone(topic);
        }

        QueueKey key = new(found.Id, group);
        if (await starts.FindAsync(key) is not { } offsets)
        {
            return BrokerError.Unavailable($"the offsets of Kafka group {group}, at which the queue would start, cannot be read; retry");
        }

        QueueRpcRequest request = new(QueueVerb.Create, key)
        {
            Starts = offsets.IsEmpty ? [.. found.Partitions.Select(static partition => partition.Start)] : offsets,
        };
        return GroupAdminService.ErrorOf(await groups.CallAsync(request, CancellationToken.None), topic);
    }
}
