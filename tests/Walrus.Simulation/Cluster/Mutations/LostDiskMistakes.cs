using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Simulation.Cluster;

/// <summary>A replacement disk reports end offsets for the segments that were open when the old disk was lost.</summary>
internal sealed class VouchesForAnEmptyDisk : Mistake
{
    public override bool VouchesForNewStore => true;
}

/// <summary>A node that has lost its disk keeps its member ID and its vote in the metadata group.</summary>
internal sealed class KeepsItsVoteOnAnEmptyDisk : Mistake
{
    public override bool KeepsMembership => true;
}

/// <summary>A replica that may have lost data reports its end offset as complete.</summary>
internal sealed class VouchesForWhatIsLeft : Mistake
{
    public override ISegmentReplicas SealedReplicas(ISegmentReplicas right, NodeSetting node) => new Front(right);

    private sealed class Front(ISegmentReplicas right) : ReplicasInFront(right)
    {
        public override async ValueTask<SealResponse> SealAsync(SegmentId segment, SegmentEpoch epoch, CancellationToken cancellationToken)
        {
            SealResponse answer = await Right.SealAsync(segment, epoch, cancellationToken);
            return answer.Status == SealStatus.MaybeTruncated ? answer with { Status = SealStatus.Sealed } : answer;
        }
    }
}
