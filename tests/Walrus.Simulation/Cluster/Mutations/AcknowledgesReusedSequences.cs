using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Simulation.Cluster;

/// <summary>A leader treats a Kafka batch as a duplicate if it is any part of a stored range, as it does for native producers.</summary>
internal sealed class AcknowledgesReusedSequences() : KafkaMistake("OneEntryPerOffset")
{
    public override int FirstSeed => CombinedPlan.FirstSeed;

    public override bool CanShowIn(ClusterPlan plan) => plan.Workloads.HasFlag(Workloads.ClassicGroups);

    public override IPartitionAppender Appender(IPartitionAppender right, NodeSetting node) => new AsNative(right);

    private sealed class AsNative(IPartitionAppender right) : AppenderInFront(right)
    {
        public override ValueTask<AppendOutcome> AppendAsync(PartitionId partition, in BatchAppend append) =>
            Right.AppendAsync(partition, append with { IsFromKafka = false, TakesUnknownProducers = false });
    }
}
