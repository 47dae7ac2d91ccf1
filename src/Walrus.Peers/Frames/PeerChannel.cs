using System.Globalization;

namespace Walrus.Peers;

/// <summary>
/// An ordered stream of one service's messages and requests between two nodes. Channels are not ordered relative to each other. Channels of
/// the same lane (traffic class) share a TCP connection, and block each other only when that connection is full. Channel numbers are listed
/// in docs/internals/formats/peer-frames.md.
/// </summary>
public readonly record struct PeerChannel(ushort Number, PeerLane Lane)
{
    /// <summary>Formats the channel number and its lane (traffic class) for logs.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Number} ({Lane})");
}

/// <summary>
/// A traffic class. Each lane has its own TCP connection and queue per peer, which prevents head-of-line blocking between lanes.
/// </summary>
public enum PeerLane
{
    /// <summary>Small, latency-sensitive messages: Raft, node status and requests to seal segments.</summary>
    Urgent = 0,

    /// <summary>Traffic that clients wait for: replication and forwarded requests.</summary>
    Normal = 1,

    /// <summary>Background traffic: catch-up, snapshots, repair.</summary>
    Bulk = 2,
}

/// <summary>A message type, numbered per channel. Requests of an unregistered type are rejected.</summary>
public readonly record struct MessageKind(ushort Value)
{
    /// <summary>Formats the kind as a decimal number.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
