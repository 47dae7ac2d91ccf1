namespace Walrus.Peers;

/// <summary>The payload of a client's handshake request (hello) or of a server's handshake response (welcome).</summary>
/// <param name="Versions">The supported protocol versions. In a welcome, only the negotiated version.</param>
/// <param name="Lane">The connection's traffic class, chosen by the client and echoed by the server.</param>
/// <param name="Identity">The sender. A joining node has no node or cluster ID.</param>
/// <param name="Expected">The node that the sender expects to reach, or none.</param>
internal sealed record Introduction(VersionRange Versions, PeerLane Lane, PeerIdentity Identity, NodeId Expected)
{
    /// <summary>True if the sender is joining the cluster and has no node ID yet.</summary>
    public bool IsGuest => Identity.Node.IsNone;

    /// <summary>
    /// A random value with which the client starts authentication (<see cref="MembershipProof"/>). Set only in the handshake request of a
    /// client that has the cluster secret.
    /// </summary>
    public Guid? Nonce { get; init; }
}

/// <summary>An inclusive range of supported protocol versions.</summary>
internal readonly record struct VersionRange(ushort Min, ushort Max)
{
    public static VersionRange Ours => new(1, 1);

    /// <summary>Returns the highest common version, or null.</summary>
    public ushort? Common(VersionRange other)
    {
        ushort highest = Math.Min(Max, other.Max);
        return highest >= Math.Max(Min, other.Min) ? highest : null;
    }

    public override string ToString() => Min == Max ? $"{Min}" : $"{Min}-{Max}";
}
