using System.Collections.Immutable;
using Walrus.Peers;

namespace Walrus.Cluster;

/// <summary>Which nodes answer: those to which this node has an urgent link. One that was cut, or fell silent for as long as links bear it, is gone.</summary>
public sealed class PeerLiveness : IPeerObserver
{
    private ImmutableDictionary<NodeId, Incarnation> _live = ImmutableDictionary<NodeId, Incarnation>.Empty;

    /// <summary>A node has come or gone. Raised by the link, which waits: take note and return.</summary>
    public event EventHandler? Changed;

    /// <summary>Whether a node answers.</summary>
    public bool IsLive(NodeId node) => Volatile.Read(ref _live).ContainsKey(node);

    /// <summary>Whether a node answers, and has not started again since that life.</summary>
    public bool IsLive(NodeLife life) => Volatile.Read(ref _live).TryGetValue(life.Node, out Incarnation incarnation) && incarnation <= life.Incarnation;

    /// <inheritdoc/>
    public void Connected(PeerIdentity peer, PeerLane lane)
    {
        if (lane == PeerLane.Urgent && ImmutableInterlocked.Update(ref _live, static (live, peer) => live.SetItem(peer.Node, peer.Incarnation), peer))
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
