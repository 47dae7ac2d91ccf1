using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Simulation.Cluster;

/// <summary>A replica confirms that it has fenced its old leader, but still accepts that leader's writes.</summary>
internal sealed class PromisesAndTakesOn : Mistake
{
    public override ISegmentReplicas SealedReplicas(ISegmentReplicas right, NodeSetting node) => new Front(right);

    private sealed class Front(ISegmentReplicas right) : ReplicasInFront(right)
    {
        public override ValueTask<SealResponse> SealAsync(SegmentId segment, SegmentEpoch epoch, CancellationToken cancellationToken) =>
            Right.Find(segment) is { } extent
                ? ValueTask.FromResult(new SealResponse(SealStatus.Sealed, extent.End, epoch))
                : base.SealAsync(segment, epoch, cancellationToken);
    }
}

/// <summary>A replica reports an end offset that is one too low.</summary>
internal sealed class CountsOneTooFew : Mistake
{
    public override ISegmentReplicas SealedReplicas(ISegmentReplicas right, NodeSetting node) => new Front(right);

    private sealed class Front(ISegmentReplicas right) : ReplicasInFront(right)
    {
        public override async ValueTask<SealResponse> SealAsync(SegmentId segment, SegmentEpoch epoch, CancellationToken cancellationToken)
        {
            SealResponse answer = await Right.SealAsync(segment, epoch, cancellationToken);
            return answer.Status == SealStatus.Sealed && Right.Find(segment) is { } extent && answer.End > extent.Base
                ? answer with { End = answer.End + -1 }
                : answer;
        }
    }
}

/// <summary>The coordinator sends no seal requests, and treats every other replica as empty.</summary>
internal sealed class SealsWithoutAsking : Mistake
{
    public override ISegmentPeers Peers(ISegmentPeers right, NodeSetting node) => new Front(right, node.World);

    private sealed class Front(ISegmentPeers right, ClusterWorld world) : PeersInFront(right)
    {
        public override ValueTask<SealResponse?> SealAsync(NodeId node, SealRequest request, CancellationToken cancellationToken) =>
            ValueTask.FromResult<SealResponse?>(
                new SealResponse(
                    SealStatus.Sealed,
                    world.Oracle.Metadata.Newest.FindPartition(request.Segment.Partition)?.Find(request.Segment.Number)?.Base ?? default,
                    request.Epoch));
    }
}

/// <summary>The coordinator proposes an end offset that is one too low.</summary>
internal sealed class SealsOneTooShort : Mistake
{
    public override IMetadataProposer Proposer(IMetadataProposer right, NodeSetting node) => new ProposerInFront(right, command =>
        command is CompleteSeal seal && Segment(node, seal) is { Status: SegmentStatus.Sealing } segment && seal.End > segment.Base
            ? seal with { End = seal.End + -1 }
            : command);

    private static SegmentMetadata? Segment(NodeSetting node, CompleteSeal seal) =>
        node.World.Oracle.Metadata.Newest.FindPartition(seal.Partition)?.Find(seal.Segment);
}

/// <summary>A leader rolls over before it has drained, so the sealed segment omits the last record.</summary>
internal sealed class RollsOverUndrained : Mistake
{
    public override IMetadataProposer Proposer(IMetadataProposer right, NodeSetting node) => new ProposerInFront(right, command =>
        command is CompleteSeal seal && Segment(node, seal) is { Status: SegmentStatus.Open } segment && seal.End > segment.Base
            ? seal with { End = seal.End + -1 }
            : command);

    private static SegmentMetadata? Segment(NodeSetting node, CompleteSeal seal) =>
        node.World.Oracle.Metadata.Newest.FindPartition(seal.Partition)?.Find(seal.Segment);
}
