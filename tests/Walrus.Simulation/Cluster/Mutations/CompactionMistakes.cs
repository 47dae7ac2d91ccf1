using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Simulation.Cluster;

/// <summary>An injected bug that only the seeds with a compacted topic can detect.</summary>
internal abstract class CompactionMistake : Mistake
{
    public override int FirstSeed => CompactionPlan.FirstSeed;
}

/// <summary>The worker replaces the inputs before any other replica has the output.</summary>
internal sealed class SwapsBeforeReplication : CompactionMistake
{
    public override ISegmentPeers Peers(ISegmentPeers right, NodeSetting node) => new Front(right, node);

    private sealed class Front(ISegmentPeers right, NodeSetting setting) : PeersInFront(right)
    {
        public override ValueTask<CopyResponse?> CopyAsync(NodeId node, CopyRequest request, CancellationToken cancellationToken) =>
            base.CopyAsync(Target(node, request.Segment), request, cancellationToken);

        public override ValueTask<ReplicaStats?> DescribeAsync(NodeId node, ContentRequest request, CancellationToken cancellationToken) =>
            base.DescribeAsync(Target(node, request.Segment), request, cancellationToken);

        private NodeId Target(NodeId node, SegmentId segment) =>
            setting.World.Oracle.Metadata.Newest.FindPartition(segment.Partition)?.PendingOutput?.Number == segment.Number
                ? setting.Life.Node
                : node;
    }
}

/// <summary>Tombstones expire in the pass after the one that removed their values.</summary>
internal sealed class RemovesTombstonesEarly : CompactionMistake
{
    public override IMetadataProposer Proposer(IMetadataProposer right, NodeSetting node) =>
        new ProposerInFront(right, command => command is StartTombstoneRetention start ? start with { Now = default } : command);
}

/// <summary>An isolated node keeps serving its old replicas of a compacted topic.</summary>
internal sealed class ServesStaleCompactedReplicas : CompactionMistake
{
    public override bool ReadsWithoutLease => true;
}

/// <summary>A new leader cannot recover producer state, as if compaction had rewritten the segment that holds it.</summary>
internal sealed class CompactsProducerState : CompactionMistake
{
    public override IClusterView ProducerView(IClusterView right) => new Front(right);

    private sealed class Front(IClusterView right) : IClusterView
    {
        public NodeIncarnation Own => right.Own;

        public ClusterMetadata State => right.State.Partitions().Where(item => item.Partition.CompactedEnd is not null).Aggregate(
            right.State,
            (state, item) => state.With(
                item.Id,
                item.Partition with { Segments = item.Partition.Segments.ConvertAll(segment => segment with { IsSequenced = false }) }));

        public bool IsLive(NodeId node) => right.IsLive(node);

        public Task ChangedAsync(ClusterMetadata seen, CancellationToken cancellationToken) => right.ChangedAsync(seen, cancellationToken);
    }
}
