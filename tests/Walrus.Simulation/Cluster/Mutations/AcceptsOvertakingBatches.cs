using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Simulation.Cluster;

/// <summary>A leader accepts a batch that has overtaken its predecessor as the producer's first.</summary>
internal sealed class AcceptsOvertakingBatches() : KafkaMistake(OvertakingProducer.Rule)
{
    public override IPartitionAppender Appender(IPartitionAppender right, NodeSetting node) => new Accepting(right);

    private sealed class Accepting(IPartitionAppender right) : AppenderInFront(right)
    {
        public override ValueTask<AppendOutcome> AppendAsync(PartitionId partition, in BatchAppend append) =>
            Right.AppendAsync(partition, append with { TakesUnknownProducers = true });
    }
}
