using System.Collections.Immutable;
using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Kafka;

namespace Walrus.Broker.Services;

/// <summary>Lets a new queue continue where the Kafka consumer group with its name has stopped.</summary>
internal sealed class QueueStarts(IClusterView view, TopicLookup topics, KafkaGroupClient kafka, CommittedEnds ends)
{
    /// <summary>Returns an offset for each partition, none if the group has not read the topic, and null if that is unknown.</summary>
    public async Task<ImmutableArray<Offset>?> FindAsync(QueueKey queue)
    {
        if (!await topics.TryCatchUpAsync())
        {
            return null;
        }

        if (!kafka.HasGroups || view.State.FindTopic(queue.Topic) is not { } topic)
        {
            return [];
        }

        Result<GroupPositions> group = await kafka.FetchOffsetsAsync(queue.Name.Value);
        if (group.Error is not null)
        {
            return group.Error.Code == BrokerErrorCode.NotFound ? [] : null;
        }

        CommittedPosition[] committed =
        [
            .. group.Value.Topics.Where(one => one.Topic == topic.Name.Value)
                .SelectMany(static one => one.Partitions)
                .Where(at => at.Offset >= 0 && at.Partition < topic.Partitions.Length),
        ];
        Offset[] starts = [.. topic.Partitions.Select(static partition => partition.Start)];
        foreach (CommittedPosition at in committed)
        {
            if (await ends.FindAsync(topic.PartitionId(at.Partition), CancellationToken.None) is not { } end)
            {
                return null;
            }

            // An offset beyond the end belongs to records that no longer exist, so it says nothing about these.
            if (at.Offset <= end.Value)
            {
                starts[at.Partition] = Offset.Max(starts[at.Partition], new Offset(at.Offset));
            }
        }

        return committed is [] ? [] : [.. starts];
    }
}
