using System.Globalization;

namespace Walrus.Peers;

/// <summary>
/// A conversation between the same service of two nodes. Its messages and requests reach the handlers in the order in which they were
/// queued; between channels there is no order, and none waits for another unless its lane is full.
/// </summary>
/// <param name="Number">The same on all nodes; a service's own. Recorded in docs/formats/peer-frames.md.</param>
/// <param name="Lane">The connection that carries it.</param>
public readonly record struct PeerChannel(ushort Number, PeerLane Lane)
{
    /// <summary>For logs.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Number} ({Lane})");
}

/// <summary>
/// Which of the connections to a peer carries a channel. Each lane is a connection of its own, with its own queue: what waits on one never
/// delays another, up to the network itself.
/// </summary>
public enum PeerLane
{
    /// <summary>Small and urgent: Raft, leases, seals.</summary>
    Urgent = 0,

    /// <summary>What clients wait for: replication, forwarded commands.</summary>
    Normal = 1,

    /// <summary>Background traffic: catch-up, snapshots, repair.</summary>
    Bulk = 2,
}

/// <summary>What a message of a channel is about; the service's own numbering. A receiver without a handler for it says so.</summary>
public readonly record struct MessageKind(ushort Value)
{
    /// <summary>The plain decimal number.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
