using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Simulation.Cluster;

/// <summary>A leader stores a mirror's batch wherever the log ends.</summary>
internal sealed class IgnoresExpectedEnd : Mistake
{
    public override int FirstSeed => CombinedPlan.FirstSeed;

    public override bool CanShowIn(ClusterPlan plan) => plan.Features is { Mirror: true };

    public override bool IsFoundBy(Exception? failure) => failure is ClusterViolationException { Rule: MirrorWorkload.SameRecords };

    public override IPartitionAppender Appender(IPartitionAppender right, NodeSetting node) => new Unconditional(right);

    private sealed class Unconditional(IPartitionAppender right) : AppenderInFront(right)
    {
        public override ValueTask<AppendOutcome> AppendAsync(PartitionId partition, in BatchAppend append) =>
            Right.AppendAsync(partition, append with { Batch = append.Batch with { ExpectedEnd = null } });
    }
}
