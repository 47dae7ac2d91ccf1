namespace Walrus.Peers;

/// <summary>The payload of a hello or welcome frame.</summary>
/// <param name="Versions">The supported protocol versions. In a welcome, only the negotiated version.</param>
/// <param name="Lane">Chosen by the client and echoed by the server.</param>
/// <param name="Identity">The sender. A joining node has no node or cluster ID.</param>
/// <param name="Expected">The node that the sender expects to reach, or none.</param>
internal sealed record Introduction(VersionRange Versions, PeerLane Lane, PeerIdentity Identity, NodeId Expected)
{
    /// <summary>A node without an id, which wants to become a member.</summary>
    public bool IsGuest => Identity.Node.IsNone;

    /// <summary>Set in the hello of a node that has the cluster secret. It starts a <see cref="MembershipProof"/>.</summary>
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
