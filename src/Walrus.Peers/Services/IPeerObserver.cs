namespace Walrus.Peers;

/// <summary>
/// Observes outbound connections, of which each peer has one per lane (traffic class). Calls for one connection are ordered, and must not
/// block. Nothing is buffered while disconnected, so a sender must resynchronize after reconnecting.
/// </summary>
public interface IPeerObserver
{
    /// <summary>Called when the connection to a peer for one lane (traffic class) has opened and can send.</summary>
    void Connected(PeerIdentity peer, PeerLane lane)
    {
    }

    /// <summary>
    /// Called when the connection to a peer for one lane (traffic class) closes. <paramref name="messagesLost"/> counts the unsent
    /// messages; recently sent messages may be lost too.
    /// </summary>
    void Disconnected(NodeId peer, PeerLane lane, LinkEndReason reason, int messagesLost)
    {
    }

    /// <summary>
    /// Called on the first failed connection attempt and whenever the reason changes. <paramref name="isOurs"/> is true if this node
    /// rejected the peer. Removed, StaleIncarnation and NodeTwice mean that the rejected node does not belong in the cluster.
    /// </summary>
    void Refused(NodeId peer, PeerLane lane, HandshakeError refusal, bool isOurs, string text)
    {
    }
}
