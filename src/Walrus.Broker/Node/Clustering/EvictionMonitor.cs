using Walrus.Broker.Configuration;
using Walrus.Broker.Node.Membership;
using Walrus.Cluster;
using Walrus.Consensus.Runtime;
using Walrus.Peers;

namespace Walrus.Broker.Node.Clustering;

/// <summary>
/// Notices that this node has no business in the cluster any more: it was removed, or another process lives under its id. It must stop then, whatever its own
/// metadata says, which no leader brings up to date any more.
/// </summary>
internal sealed class EvictionMonitor(NodeLife own) : IPeerObserver
{
    private readonly TaskCompletionSource<Exception> _told = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes with the reason, for people.</summary>
    public Task<Exception> Told => _told.Task;

    /// <inheritdoc/>
    public void Refused(NodeId peer, PeerLane lane, HandshakeRefusal refusal, bool isOurs, string text)
    {
        if (!isOurs && refusal is HandshakeRefusal.Removed or HandshakeRefusal.StaleIncarnation or HandshakeRefusal.NodeTwice)
        {
            Dismiss($"Node {peer} refuses this node: {text}.");
        }
    }

    /// <summary>
    /// Looks whether the metadata still has this node. A removed one stays as long as it has a vote, without which the others might never have a leader again,
    /// and until it is committed that it has none.
    /// </summary>
    /// <param name="state">The metadata as applied here.</param>
    /// <param name="group">How this node stands in the metadata group.</param>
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

            Dismiss($"Node {own.Node} was removed from the cluster.");
        }
        else if (known.Incarnation > own.Incarnation)
        {
            Dismiss($"Node {own.Node} is registered as incarnation {known.Incarnation} at {known.PeerAddress}, with store {known.Store}; this is incarnation {own.Incarnation}.");
        }
    }

    private void Dismiss(string why) =>
        _ = _told.TrySetResult(new NodeStartException($"{why} Its data directory is of no use to the cluster any more: a node that comes back needs an empty one, and a new --node-id if it was removed."));
}
