using System.Buffers;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Consensus;
using Walrus.Consensus.Runtime;

namespace Walrus.Simulation.Cluster;

/// <summary>A node sometimes skips a metadata command.</summary>
internal sealed class ForgetsACommand : Mistake
{
    public override IStateMachine Machine(IStateMachine right) => new Front(right);

    private sealed class Front(IStateMachine right) : IStateMachine
    {
        private const int Every = 23;

        public object? Apply(LogPosition position, ReadOnlyMemory<byte> command) =>
            position.Index.Value % Every == 0 && position.Index.Value > Every
                ? new MetadataResult(MetadataOutcome.Done)
                : right.Apply(position, command);

        public void TakeSnapshot(IBufferWriter<byte> into) => right.TakeSnapshot(into);

        public void Restore(LogPosition position, ReadOnlyMemory<byte> snapshot) => right.Restore(position, snapshot);
    }
}

/// <summary>A node does not restore metadata snapshots.</summary>
internal sealed class IgnoresSnapshots : Mistake
{
    public override IStateMachine Machine(IStateMachine right) => new Front(right);

    private sealed class Front(IStateMachine right) : IStateMachine
    {
        public object? Apply(LogPosition position, ReadOnlyMemory<byte> command) => right.Apply(position, command);

        public void TakeSnapshot(IBufferWriter<byte> into) => right.TakeSnapshot(into);

        public void Restore(LogPosition position, ReadOnlyMemory<byte> snapshot)
        {
            // The injected bug ignores the snapshot.
        }
    }
}

/// <summary>Retention deletes a sealed segment that has not expired.</summary>
internal sealed class TrimsWhatIsKept : Mistake
{
    public override IMetadataProposer Proposer(IMetadataProposer right, NodeSetting node) =>
        new ProposerInFront(right, static command => command)
        {
            Then = static command => command is CompleteSeal { Segment.Value: > 2 } seal && seal.Partition.Topic.Value < 3
                ? new TrimSegments(seal.Partition, new SegmentNumber(1))
                : null,
        };
}

/// <summary>A node deletes its replica of a partition's first segment, although the metadata still has that segment.</summary>
internal sealed class DeletesWhatIsNotMentioned : Mistake
{
    public override ClusterMetadata Believed(ClusterMetadata right, NodeSetting node)
    {
        foreach ((PartitionId id, TopicMetadata topic, PartitionMetadata partition) in right.Partitions().ToArray())
        {
            if (partition.Segments.Count > 2 && !topic.IsInternal)
            {
                right = right.With(id, new PartitionMetadata(partition.Segments.RemoveAt(0)));
            }
        }

        return right;
    }
}
