using Walrus.Cluster;

namespace Walrus.Simulation.Cluster;

/// <summary>A node that was removed does not notice, and goes on.</summary>
internal sealed class GoesOnWhenRemoved : Mistake
{
    public override bool StaysWhenRemoved => true;
}

/// <summary>Who drains a node to remove it has it removed at once, with what it holds.</summary>
internal sealed class RemovesWhatIsInUse : Mistake
{
    public override IMetadataProposer Proposer(IMetadataProposer right, NodeSetting node) =>
        new ProposerInFront(right, static command => command)
        {
            Then = static command => command is DrainNode { IsDraining: true } drain ? new RemoveNode(drain.Node, IsForced: true) : null,
        };
}

/// <summary>A node says that it has copied a segment, and has not begun.</summary>
internal sealed class CopiesInWordOnly : Mistake
{
    public override ISegmentPeers Peers(ISegmentPeers right, NodeSetting node) => new Front(right);

    private sealed class Front(ISegmentPeers right) : PeersInFront(right)
    {
        public override ValueTask<CopyResponse?> CopyAsync(NodeId node, CopyRequest request, CancellationToken cancellationToken) =>
            ValueTask.FromResult<CopyResponse?>(new CopyResponse(CopyProgress.Whole, request.SealedEnd));
    }
}

/// <summary>When a copy moves, one of those that were to stay is not named any more.</summary>
internal sealed class MovesOneCopyTooMany : Mistake
{
    public override IMetadataProposer Proposer(IMetadataProposer right, NodeSetting node) => new ProposerInFront(right, static command =>
        command is SetReplicas { Replicas.Count: > 1 } set
            ? set with { Replicas = ReplicaSet.Of([.. set.Replicas.Nodes.Skip(1)]) }
            : command);
}
