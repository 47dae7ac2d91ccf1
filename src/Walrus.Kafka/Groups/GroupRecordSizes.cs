using System.Text;

namespace Walrus.Kafka.Groups;

/// <summary>Keeps records within the size that the group log accepts.</summary>
internal static class GroupRecordSizes
{
    /// <summary>An upper bound for the encoded size of the numeric fields and length prefixes of one member or one offset.</summary>
    private const int FixedBytes = 40;

    /// <summary>An upper bound for the encoded size of the members.</summary>
    public static long MemberBytes(this GroupStored group) => group.Members.Sum(static member =>
        FixedBytes + BytesOf(member.Id) + BytesOf(member.InstanceId) + BytesOf(member.Client.ClientId) + BytesOf(member.Client.Host)
        + member.Metadata.Length + member.Assignment.Length);

    /// <summary>An upper bound for the encoded size of the member's fields that the client supplies.</summary>
    public static long SubscriptionBytes(this ConsumerMember member) =>
        member.Subscription.Topics.Concat([member.Id, member.InstanceId, member.Rack, member.Client.ClientId, member.Subscription.Pattern])
            .Sum(static text => BytesOf(text) + sizeof(int))
        + (member.Classic?.Protocols.Sum(static protocol => FixedBytes + BytesOf(protocol.Name) + protocol.Metadata.Length) ?? 0);

    /// <summary>The approximate encoded size of a member, including its partitions.</summary>
    public static long Bytes(this ConsumerMember member) =>
        member.SubscriptionBytes() + (16L * (member.Assigned.Count + member.Revoking.Count));

    /// <summary>
    /// Returns the group's log record, without the members if their size exceeds <paramref name="bytesMax"/>. A coordinator that loads a
    /// record without members makes them rejoin.
    /// </summary>
    public static GroupStored Within(this GroupStored group, long bytesMax) =>
        group.MemberBytes() <= bytesMax ? group : group with { Protocol = null, Leader = null, Members = [] };

    /// <summary>
    /// Splits the offsets of a commit into one list per log record. A commit that fits in one record is not split, so it stays atomic.
    /// </summary>
    public static IEnumerable<IReadOnlyList<KeyValuePair<PositionKey, GroupPosition>>> Split(
        this IReadOnlyList<KeyValuePair<PositionKey, GroupPosition>> positions) =>
        positions.Sum(static position => FixedBytes + BytesOf(position.Value.Metadata)) <= KafkaLimits.GroupRecordBytesMax
            ? [positions]
            : positions.Chunk(KafkaLimits.PositionsInRecordMax);

    private static long BytesOf(string? text) => Encoding.UTF8.GetByteCount(text ?? "");
}
