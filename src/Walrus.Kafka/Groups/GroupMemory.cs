using Walrus.Kafka.Coordination;

namespace Walrus.Kafka.Groups;

/// <summary>Estimates the heap use of the parts of a group.</summary>
internal static class GroupMemory
{
    public const int GroupBytes = 1_024;

    /// <summary>What a KIP-848 group adds to <see cref="GroupBytes"/>.</summary>
    public const int ConsumerGroupBytes = 512;

    /// <summary>An upper bound for what ordinary members leave behind in an empty group.</summary>
    public const int EmptyMembershipBytes = 1_024;

    /// <summary>An assigned partition of a KIP-848 group.</summary>
    public const int PartitionBytes = 128;

    /// <summary>A dictionary item, such as an offset.</summary>
    public const int ItemBytes = 80;

    /// <summary>Ordinary members are charged this flat size, so that they need no further memory to rejoin.</summary>
    public const int MemberBytesMin = 4_096;

    private const int AssignmentBytesMin = 1_024;
    private const int MemberFixedBytes = 1_024;

    public static long Of(GroupPosition position) => ItemBytes + StateSizes.Of(position.Metadata);

    public static long Of(ConsumerMember member) => OfMember(
        member.Subscription.Topics.Concat([member.Id, member.InstanceId, member.Rack, member.Client.ClientId, member.Subscription.Pattern]),
        member.Classic?.Protocols ?? []);

    public static long Of(ShareMember member) => OfMember(member.Topics.Concat([member.Id, member.Rack, member.Client.ClientId]), []);

    public static long OfMember(IEnumerable<string?> texts, IReadOnlyList<GroupProtocol> protocols) => Math.Max(
        MemberBytesMin,
        MemberFixedBytes + texts.Sum(StateSizes.Of)
            + protocols.Sum(static protocol => ItemBytes + StateSizes.Of(protocol.Name) + protocol.Metadata.Length));

    public static long OfAssignment(ReadOnlyMemory<byte> assignment) => Math.Max(assignment.Length, AssignmentBytesMin);
}
