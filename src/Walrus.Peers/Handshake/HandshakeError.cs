namespace Walrus.Peers;

/// <summary>
/// The reason why the handshake between two nodes failed. Values up to 99 are sent to the peer (docs/internals/formats/peer-frames.md), and
/// a newer node may send values that are not listed here. Values from 100 are never sent.
/// </summary>
public enum HandshakeError
{
    /// <summary>The handshake succeeded.</summary>
    None = 0,

    /// <summary>No common protocol version.</summary>
    Version = 1,

    /// <summary>The nodes belong to different clusters.</summary>
    WrongCluster = 2,

    /// <summary>The address belongs to a different node than expected.</summary>
    WrongNode = 3,

    /// <summary>The peer has this node's ID: the ID is duplicated, or the node connected to itself.</summary>
    SameNode = 4,

    /// <summary>Two running processes claim the same node ID and incarnation.</summary>
    NodeTwice = 5,

    /// <summary>
    /// The node's incarnation (start counter) is lower than one that the other side has already seen for the same node ID.
    /// </summary>
    StaleIncarnation = 6,

    /// <summary>The node was removed from the cluster.</summary>
    Removed = 7,

    /// <summary>The limit on peer connections or on known nodes has been reached.</summary>
    TooMany = 8,

    /// <summary>The handshake frame that carries a node's identity (hello or welcome) is malformed.</summary>
    Malformed = 9,

    /// <summary>The TLS certificate was not issued for the node ID that the peer claims.</summary>
    Certificate = 10,

    /// <summary>The node is stopping.</summary>
    Stopping = 11,

    /// <summary>The server does not accept joining nodes without an ID.</summary>
    NoGuests = 12,

    /// <summary>The peer's build does not support the cluster's format level.</summary>
    Level = 13,

    /// <summary>The peer did not prove that it has the cluster secret.</summary>
    Unauthenticated = 14,

    /// <summary>The handshake timed out. Never sent to the peer.</summary>
    TimedOut = 100,

    /// <summary>The connection failed or was closed by the peer. Never sent to the peer.</summary>
    Unreachable = 101,

    /// <summary>The remote endpoint does not use the peer protocol. Never sent to the peer.</summary>
    NoPeer = 102,

    /// <summary>The TLS handshake failed: only one side uses TLS, or a certificate is not trusted. Never sent to the peer.</summary>
    Tls = 103,
}
