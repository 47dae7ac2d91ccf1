using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Simulation.Cluster;

/// <summary>A node ignores its removal, and keeps running.</summary>
internal sealed class GoesOnWhenRemoved : Mistake
{
    public override bool StaysWhenRemoved => true;
}

/// <summary>A draining node is removed at once, while it still holds replicas.</summary>
internal sealed class RemovesWhatIsInUse : Mistake
{
    public override IMetadataProposer Proposer(IMetadataProposer right, NodeSetting node) =>
        new ProposerInFront(right, static command => command)
        {
            Then = static command => command is DrainNode { IsDraining: true } drain ? new RemoveNode(drain.Node, IsForced: true) : null,
        };
}

/// <summary>A node reports that it has copied a segment, without copying it.</summary>
internal sealed class CopiesInWordOnly : Mistake
{
    public override ISegmentPeers Peers(ISegmentPeers right, NodeSetting node) => new Front(right);

    private sealed class Front(ISegmentPeers right) : PeersInFront(right)
    {
        public override ValueTask<CopyResponse?> CopyAsync(NodeId node, CopyRequest request, CancellationToken cancellationToken) =>
            ValueTask.FromResult<CopyResponse?>(new CopyResponse(CopyProgress.Whole, request.SealedEnd));
    }
}

/// <summary>A replica move also drops a replica that should stay.</summary>
internal sealed class MovesOneCopyTooMany : Mistake
{
    public override IMetadataProposer Proposer(IMetadataProposer right, NodeSetting node) => new ProposerInFront(right, static command =>
        command is SetReplicas { Replicas.Count: > 1 } set
            ? set with { Replicas = ReplicaSet.Of([.. set.Replicas.Nodes.Skip(1)]) }
            : command);
}
