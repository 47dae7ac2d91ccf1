using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// The coordinator treats an unresponsive replica as empty, and then as complete. Each bug alone is harmless. A replica rejects completion
/// below its own end offset, and an incomplete replica is filled later unless a disk is lost.
/// </summary>
internal sealed class TakesSilenceForConsent : Mistake
{
    public override ISegmentPeers Peers(ISegmentPeers right, NodeSetting node) => new Front(right, node.World);

    private sealed class Front(ISegmentPeers right, ClusterWorld world) : PeersInFront(right)
    {
        public override async ValueTask<SealResponse?> SealAsync(NodeId node, SealRequest request, CancellationToken cancellationToken) =>
            await base.SealAsync(node, request, cancellationToken)
            ?? new SealResponse(
                SealStatus.Sealed,
                world.Oracle.Metadata.Newest.FindPartition(request.Segment.Partition)?.Find(request.Segment.Number)?.Base ?? default,
                request.Epoch);

        public override async ValueTask<SealResponse?> CompleteAsync(
            NodeId node, CompleteHeader header, ReadOnlyMemory<byte> batches, CancellationToken cancellationToken)
        {
            SealResponse? answer = await base.CompleteAsync(node, header, batches, cancellationToken);
            return answer is null && RecordBatches.TryMeasure(batches.Span, out (Offset First, Offset Next) range, out _)
                ? new SealResponse(SealStatus.Sealed, range.Next, header.Epoch)
                : answer;
        }
    }
}

/// <summary>Readers see uncommitted records.</summary>
internal sealed class ShowsWhatIsNotCommitted : Mistake
{
    public override ISegmentReplicas SealedReplicas(ISegmentReplicas right, NodeSetting node) => new Front(right);

    private sealed class Front(ISegmentReplicas right) : ReplicasInFront(right)
    {
        public override ReplicaExtent? Find(SegmentId segment) =>
            Right.Find(segment) is { } extent ? extent with { Committed = extent.End } : null;
    }
}
