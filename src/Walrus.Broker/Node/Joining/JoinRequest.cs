using Walrus.Security;

namespace Walrus.Broker.Node.Joining;

/// <summary>What a node asks a member: to be registered, or, without <see cref="Register"/>, only for the member's identity.</summary>
internal sealed record JoinRequest
{
    /// <summary>The node that wants to be registered; null for a question that changes nothing.</summary>
    public JoinRegistration? Register { get; init; }

    /// <summary>An administrator's login. A member ignores it while access is open, or if the node has a certificate.</summary>
    public JoinLogin? Login { get; init; }

    /// <summary>The signature of <see cref="MemberLabel"/> with the cluster secret. Lets a member look up the other members.</summary>
    public byte[]? MemberToken { get; init; }

    public static ReadOnlySpan<byte> MemberLabel => "members"u8;
}

/// <summary>The client's SCRAM messages so far. Each request has its own connection, so the second one repeats the first message.</summary>
internal sealed record JoinLogin(ScramMechanism Mechanism, byte[] First, byte[]? Final = null);

/// <summary>A node that wants to take part.</summary>
/// <param name="Node">The id that it was given.</param>
/// <param name="Store">Its data directory.</param>
/// <param name="Incarnation">Which start this is.</param>
/// <param name="Name">How people call it.</param>
/// <param name="ClientHost">Where clients reach it.</param>
/// <param name="ClientPort">The port.</param>
/// <param name="PeerHost">Where other nodes reach it.</param>
/// <param name="PeerPort">The port.</param>
internal sealed record JoinRegistration(
    long Node, Guid Store, long Incarnation, string Name, string ClientHost, int ClientPort, string PeerHost, int PeerPort)
{
    /// <summary>
    /// The cluster that has taken the node in at an earlier start; empty when none has. What the node may have of its log fits into no other.
    /// </summary>
    public Guid Cluster { get; init; }

    /// <summary>
    /// The store takes the place of the one that the cluster knows under the id: a member has said that it may, and which incarnation to come as.
    /// </summary>
    public bool Replaces { get; init; }
}
