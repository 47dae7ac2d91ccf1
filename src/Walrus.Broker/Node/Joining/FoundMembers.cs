using System.Collections.Immutable;
using Walrus.Peers;

namespace Walrus.Broker.Node.Joining;

/// <summary>The result of peer discovery.</summary>
/// <param name="Asked">The members that responded, with their current addresses.</param>
/// <param name="Others">Further members that they listed. These addresses may be stale.</param>
internal sealed record FoundMembers(ImmutableArray<FoundMember> Asked, ImmutableArray<FoundMember> Others)
{
    public static FoundMembers None { get; } = new([], []);
}

/// <summary>A member and its peer address.</summary>
internal readonly record struct FoundMember(NodeId Node, PeerAddress Address);
