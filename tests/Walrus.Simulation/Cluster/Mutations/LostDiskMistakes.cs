using Walrus.Cluster;

namespace Walrus.Simulation.Cluster;

/// <summary>A node that has lost its disk says of segments that were open then how long they are on the new one.</summary>
internal sealed class VouchesForAnEmptyDisk : Mistake
{
    public override bool VouchesForNewStore => true;
}

/// <summary>A node that has lost its disk is the same member of the metadata group as before, with a vote.</summary>
internal sealed class KeepsItsVoteOnAnEmptyDisk : Mistake
{
    public override bool KeepsMembership => true;
}

/// <summary>A copy that cannot vouch for its length answers with what it has.</summary>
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
