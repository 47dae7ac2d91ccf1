using System.Collections.Concurrent;
using Walrus.Cluster.Metadata;
using Walrus.Peers;

namespace Walrus.Cluster;

/// <summary>
/// Tracks how long each node has been unreachable. A node is marked dead immediately if reconnecting to it fails. It is also marked dead if
/// its connection times out as idle, because that timeout is longer than <see cref="ClusterTimeouts.Reconnect"/>.
/// </summary>
internal sealed class FailureDetector(IClusterView view, TimeProvider time) : IPeerObserver
{
    private readonly ConcurrentDictionary<NodeId, TimeSpan> _since = new();
    private readonly ConcurrentDictionary<NodeId, bool> _gone = new();
    private readonly long _start = time.GetTimestamp();

    /// <summary>Called when a node is marked dead or reconnects.</summary>
    public Action Changed { get; set; } = static () => { };

    /// <summary>Samples the liveness of all nodes. Outages between samples are not seen.</summary>
    public void Look(ClusterMetadata state)
    {
        TimeSpan now = time.GetElapsedTime(_start);
        foreach (NodeMetadata node in state.Nodes.Values)
        {
            if (view.IsLive(node.Id) || node.Status == NodeStatus.Removed)
            {
                _since.TryRemove(node.Id, out _);
            }
            else
            {
                _since.TryAdd(node.Id, now);
            }
        }
    }

    /// <summary>
    /// Returns how long a node has been unreachable: zero if it was live at the last sample, and the maximum value if it is marked dead.
    /// </summary>
    public TimeSpan Of(NodeId node)
    {
        if (_gone.ContainsKey(node))
        {
            return TimeSpan.MaxValue;
        }

        if (!_since.TryGetValue(node, out TimeSpan since))
        {
            return TimeSpan.Zero;
        }

        // Zero means live, so return at least one tick.
        TimeSpan silence = time.GetElapsedTime(_start) - since;
        return silence > TimeSpan.Zero ? silence : TimeSpan.FromTicks(1);
    }

    /// <summary>
    /// True if a node has been unreachable for <see cref="ClusterTimeouts.RouteWaitMax"/>, the longest time that an append waits. A
    /// follower gets this long to restart before it is replaced, because the failover that replaces it aborts the appends in flight.
    /// </summary>
    public bool IsOverdue(NodeId node) =>
        _since.TryGetValue(node, out TimeSpan since) && time.GetElapsedTime(_start) - since >= ClusterTimeouts.RouteWaitMax;

    /// <inheritdoc/>
    public void Connected(PeerIdentity peer, PeerLane lane)
    {
        if (lane == PeerLane.Urgent && _gone.TryRemove(peer.Node, out _))
        {
            Changed();
        }
    }

    /// <inheritdoc/>
    public void Rejected(NodeId peer, PeerLane lane, HandshakeError rejection, bool isOurs, string text)
    {
        if (lane == PeerLane.Urgent && rejection == HandshakeError.Unreachable)
        {
            Gone(peer);
        }
    }

    /// <inheritdoc/>
    public void Disconnected(NodeId peer, PeerLane lane, LinkEndReason reason, int messagesLost)
    {
        if (lane == PeerLane.Urgent && reason is (LinkEndReason.Silent or LinkEndReason.HalfFrame))
        {
            Gone(peer);
        }
    }

    private void Gone(NodeId node)
    {
        if (_gone.TryAdd(node, true))
        {
            Changed();
        }
    }
}
