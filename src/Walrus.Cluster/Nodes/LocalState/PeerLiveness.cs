using System.Collections.Immutable;
using Walrus.Cluster.Metadata;
using Walrus.Peers;

namespace Walrus.Cluster;

/// <summary>Tracks which peers are reachable. A peer is live while the connection for urgent traffic, such as Raft, is open.</summary>
public sealed class PeerLiveness : IPeerObserver
{
    private ImmutableDictionary<NodeId, Incarnation> _live = ImmutableDictionary<NodeId, Incarnation>.Empty;

    /// <summary>Raised when a peer connects or disconnects. Handlers run on the network thread and must not block.</summary>
    public event EventHandler? Changed;

    /// <summary>True if the peer is connected.</summary>
    public bool IsLive(NodeId node) => Volatile.Read(ref _live).ContainsKey(node);

    /// <summary>True if the peer is connected and has not restarted since this incarnation.</summary>
    public bool IsLive(NodeIncarnation peer) =>
        Volatile.Read(ref _live).TryGetValue(peer.Node, out Incarnation incarnation) && incarnation <= peer.Incarnation;

    /// <summary>Returns the incarnation of a connected peer, or null if the peer is not connected.</summary>
    internal Incarnation? IncarnationOf(NodeId node) => Volatile.Read(ref _live).TryGetValue(node, out Incarnation known) ? known : null;

    /// <inheritdoc/>
    public void Connected(PeerIdentity peer, PeerLane lane)
    {
        if (lane == PeerLane.Urgent
            && ImmutableInterlocked.Update(ref _live, static (live, peer) => live.SetItem(peer.Node, peer.Incarnation), peer))
        {
            Changed?.Invoke(this, EventArgs.Empty);
        }
    }

    /// <inheritdoc/>
    public void Disconnected(NodeId peer, PeerLane lane, LinkEndReason reason, int messagesLost)
    {
        if (lane == PeerLane.Urgent && ImmutableInterlocked.TryRemove(ref _live, peer, out _))
        {
            Changed?.Invoke(this, EventArgs.Empty);
        }
    }
}
