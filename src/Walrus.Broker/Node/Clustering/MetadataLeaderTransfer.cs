using Walrus.Broker.Node.Membership;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Consensus.Runtime;

namespace Walrus.Broker.Node.Clustering;

/// <summary>
/// Moves the Raft leadership off a node with a disk fault or a broken link. Raft itself keeps a leader for as long as a majority hears
/// it. A slow leader would delay every failover, and a node that it cannot reach would get no metadata.
/// </summary>
internal sealed class MetadataLeaderTransfer(RaftHost raft, IClusterView view, TimeProvider time)
{
    /// <summary>Raft rejects proposals during a transfer, so attempts that fail must not follow each other closely.</summary>
    private readonly TriggeredLoop _loop = new(view.Timeouts.Confirmation, time);

    /// <summary>Returns the voter that should lead instead of this node, or none.</summary>
    public static NodeId ChooseSuccessor(RaftStatus status, IClusterView view)
    {
        (ClusterHealth health, NodeId own) = (view.Health, view.Own.Node);
        int lostPeers = health.LostPeersOf(own).Count();
        return status.IsLeader ? GroupMembers.HeirOf(status, view.State.Nodes, IsBetter) : NodeId.None;

        bool IsBetter(NodeId node) =>
            view.IsLive(node)
            && view.State.FindNode(node) is { Status: not NodeStatus.Removed }
            && !health.HasDiskFault(node)
            && !health.IsLinkBroken(own, node)
            && (health.HasDiskFault(own) || health.LostPeersOf(node).Count() < lostPeers);
    }

    /// <summary>Requests a check after a change of health. Thread-safe.</summary>
    public void Trigger() => _loop.Trigger();

    public Task RunAsync(CancellationToken cancellationToken) => _loop.RunAsync(TransferAsync, TimeSpan.Zero, cancellationToken);

    private async ValueTask TransferAsync(CancellationToken cancellationToken)
    {
        if (ChooseSuccessor(raft.Status, view) is { IsNone: false } successor)
        {
            _ = await raft.TransferLeadershipAsync(successor, cancellationToken);
        }
    }
}
