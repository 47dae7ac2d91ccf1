using Walrus.Security;

namespace Walrus.Broker.Node.Joining;

/// <summary>A request to register a node or, without <see cref="Register"/>, to discover the members.</summary>
internal sealed record JoinRequest
{
    /// <summary>The node to register. Null for a discovery request.</summary>
    public JoinRegistration? Register { get; init; }

    /// <summary>
    /// An administrator's SCRAM login. Ignored if the cluster does not require logins, or if the joining node has a TLS certificate.
    /// </summary>
    public JoinLogin? Login { get; init; }

    /// <summary>
    /// <see cref="MemberLabel"/>, signed with the cluster secret. Proves that the sender is a member and may list the other members.
    /// </summary>
    public byte[]? MemberToken { get; init; }

    public static ReadOnlySpan<byte> MemberLabel => "members"u8;
}

/// <summary>The client's SCRAM messages so far. Each request has its own connection, so the second one repeats the first message.</summary>
internal sealed record JoinLogin(ScramMechanism Mechanism, byte[] First, byte[]? Final = null);

/// <summary>The identity and advertised addresses of a joining node. <c>Store</c> is the unique ID of its data directory.</summary>
internal sealed record JoinRegistration(
    long Node, Guid Store, long Incarnation, string Name, string ClientHost, int ClientPort, string PeerHost, int PeerPort)
{
    /// <summary>
    /// The cluster that accepted the node in an earlier attempt, or empty. The node may hold part of that Raft log and must join no other
    /// cluster.
    /// </summary>
    public Guid Cluster { get; init; }

    /// <summary>
    /// True if the node rejoins with a new data directory after losing its old one, as permitted by <see cref="JoinResponse.ComeAs"/>.
    /// </summary>
    public bool Replaces { get; init; }
}
