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
    /// Called when a connection attempt fails, unless the previous attempt failed for the same reason. <paramref name="isOurs"/> is true if
    /// this node rejected the peer. The reasons <see cref="HandshakeError.Removed"/>, <see cref="HandshakeError.StaleIncarnation"/> and
    /// <see cref="HandshakeError.NodeTwice"/> mean that the rejected node does not belong in the cluster.
    /// </summary>
    void Rejected(NodeId peer, PeerLane lane, HandshakeError rejection, bool isOurs, string text)
    {
    }

    /// <summary>
    /// Called when an inbound connection is rejected because it expects this node's ID in another cluster. The caller's identity is not
    /// authenticated. Calls may be concurrent.
    /// </summary>
    void ExpectedByOtherCluster(PeerIdentity caller)
    {
    }
}
