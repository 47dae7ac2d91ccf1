using Walrus.Cluster;
using Walrus.Storage;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// The coordinator takes a replica that does not answer for an empty one, and then for one that was completed. Either alone shows nothing:
/// who was silent refuses to be completed to less than it has, so that such an end is never agreed on; and a copy that was not completed is
/// filled later, as long as no disk is lost.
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

/// <summary>Readers are shown what a copy holds, committed or not.</summary>
internal sealed class ShowsWhatIsNotCommitted : Mistake
{
    public override ISegmentReplicas SealedReplicas(ISegmentReplicas right, NodeSetting node) => new Front(right);

    private sealed class Front(ISegmentReplicas right) : ReplicasInFront(right)
    {
        public override ReplicaExtent? Find(SegmentId segment) =>
            Right.Find(segment) is { } extent ? extent with { Committed = extent.End } : null;
    }
}
