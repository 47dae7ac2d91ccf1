using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Replication.Producers;

namespace Walrus.Broker.Node.Clustering;

/// <summary>Removes idle producers, and rolls over the segments that keep expired state in memory or in a coordinator's log.</summary>
internal sealed class IdleStateCleaner(
    IClusterView view, SegmentHost segments, ProducerBudget producers, RolloverMonitor rollover, TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(Interval, time, cancellationToken);
            HashSet<PartitionId> withIdleProducers = segments.RemoveIdleProducers(producers);
            (ClusterMetadata state, DateTimeOffset now) = (view.State, time.GetUtcNow());
            segments.KafkaPartitions.RemoveDeleted(state);
            SegmentAllowance allowance = new(state, rollover.SegmentsMax);
            IEnumerable<OpenSegmentFacts> due =
                from open in rollover.Open
                where !open.IsStuck && (withIdleProducers.Contains(open.Partition) || RolloverPolicy.HasOldChanges(open, now))
                where state.FindTopic(open.Partition.Topic) is { } topic && allowance.AllowsRollover(topic, open.Bytes)
                select open;
            await rollover.RollInPlaceAsync([.. due.Take(RolloverMonitor.RolloversAtOnceMax)], RolloverReason.Age, cancellationToken);
        }
    }
}
