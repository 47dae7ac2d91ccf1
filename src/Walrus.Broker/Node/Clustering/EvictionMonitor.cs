using Walrus.Broker.Configuration;
using Walrus.Broker.Node.Membership;
using Walrus.Cluster.Metadata;
using Walrus.Consensus.Runtime;
using Walrus.Peers;

namespace Walrus.Broker.Node.Clustering;

/// <summary>
/// Detects that this node was removed from the cluster, or that another process uses its ID. The node must then stop. Besides the metadata,
/// it watches for rejected peer handshakes, because an evicted node no longer receives metadata updates.
/// </summary>
internal sealed class EvictionMonitor(NodeIncarnation own) : IPeerObserver
{
    private readonly TaskCompletionSource<Exception> _told = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes with the reason for the eviction.</summary>
    public Task<Exception> Evicted => _told.Task;

    /// <inheritdoc/>
    public void Rejected(NodeId peer, PeerLane lane, HandshakeError rejection, bool isOurs, string text)
    {
        if (!isOurs && rejection is HandshakeError.Removed or HandshakeError.StaleIncarnation or HandshakeError.NodeTwice)
        {
            Evict($"Node {peer} rejected this node: {text}.");
        }
    }

    /// <summary>
    /// Checks the metadata for an eviction. A removed node keeps running until the removal of its vote is committed, because the others may
    /// need that vote to elect a leader.
    /// </summary>
    public void Reconcile(ClusterMetadata state, RaftStatus group)
    {
        if (state.FindNode(own.Node) is not { } known)
        {
            return;
        }

        if (known.Status == NodeStatus.Removed)
        {
            if (GroupMembers.HasVote(group.Members, own.Node) || group.Committed < group.Last.Index)
            {
                return;
            }

            Evict($"Node {own.Node} was removed from the cluster.");
        }
        else if (known.Incarnation > own.Incarnation)
        {
            Evict(
                $"A newer process has replaced this one as node {own.Node}. It is registered as incarnation {known.Incarnation} at "
                    + $"{known.PeerAddress}, with store {known.Store}; this process is incarnation {own.Incarnation}.");
        }
    }

    private void Evict(string why) =>
        _ = _told.TrySetResult(new NodeStartException(
            $"{why} This node's data directory can no longer be used. To rejoin, start with an empty directory. If the node was removed, "
                + $"also use a new --node-id."));
}
