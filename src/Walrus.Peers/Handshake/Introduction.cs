namespace Walrus.Peers;

/// <summary>What both sides say first. In a welcome both versions are the chosen one.</summary>
/// <param name="Versions">What the sender speaks.</param>
/// <param name="Lane">What the connection is for; the dialler says, the other side repeats.</param>
/// <param name="Identity">The sender; of a guest, a node that has no id yet, node and cluster are none.</param>
/// <param name="Expected">The node that the sender means to reach; none when it does not know.</param>
internal sealed record Introduction(VersionRange Versions, PeerLane Lane, PeerIdentity Identity, NodeId Expected)
{
    /// <summary>A node without an id, which wants to become a member.</summary>
    public bool IsGuest => Identity.Node.IsNone;

    /// <summary>Set in the hello of a node that has the cluster secret. It starts a <see cref="MembershipProof"/>.</summary>
    public Guid? Nonce { get; init; }
}

/// <summary>The protocol versions that a node speaks, both ends included. Two nodes talk in the highest that both speak.</summary>
/// <param name="Min">The oldest.</param>
/// <param name="Max">The newest.</param>
internal readonly record struct VersionRange(ushort Min, ushort Max)
{
    /// <summary>What this code speaks.</summary>
    public static VersionRange Ours => new(1, 1);

    /// <summary>The version to talk in; null when there is none.</summary>
    public ushort? Common(VersionRange other)
    {
        ushort highest = Math.Min(Max, other.Max);
        return highest >= Math.Max(Min, other.Min) ? highest : null;
    }

    /// <summary><c>1</c> or <c>1-3</c>.</summary>
    public override string ToString() => Min == Max ? $"{Min}" : $"{Min}-{Max}";
}
