using Walrus.Kafka.Coordination;

namespace Walrus.Kafka.Groups;

/// <summary>A record of the group log. Later records supersede earlier ones.</summary>
public closed record GroupRecord(string Group) : ICoordinatorRecord
{
    /// <inheritdoc/>
    public byte[] Encode() => GroupRecordCodec.Encode(this);
}

/// <summary>
/// A completed generation with its members and assignments. A new coordinator resumes from it without a rebalance. The protocol and the
/// leader are null for an empty group.
/// </summary>
public sealed record GroupStored(
    string Group, string ProtocolType, int Generation, string? Protocol, string? Leader, IReadOnlyList<StoredMember> Members)
    : GroupRecord(Group);

/// <summary>A persisted group member, with its subscription metadata and assignment.</summary>
public sealed record StoredMember(
    string Id,
    string? InstanceId,
    GroupClient Client,
    TimeSpan SessionTimeout,
    TimeSpan RebalanceTimeout,
    ReadOnlyMemory<byte> Metadata,
    ReadOnlyMemory<byte> Assignment);

/// <summary>The partition of a committed offset. It uses the topic ID, so a recreated topic does not inherit old offsets.</summary>
public readonly record struct PositionKey(TopicId Topic, int Partition);

/// <summary>A committed offset with the client's metadata string. <c>LeaderEpoch</c> is -1 if the client did not send one.</summary>
public readonly record struct GroupPosition(long Offset, int LeaderEpoch, string Metadata);

/// <summary>Records an offset commit. Contains only the partitions that changed.</summary>
public sealed record PositionsStored(string Group, IReadOnlyList<KeyValuePair<PositionKey, GroupPosition>> Positions) : GroupRecord(Group);

/// <summary>Records the deletion of committed offsets.</summary>
public sealed record PositionsForgotten(string Group, IReadOnlyList<PositionKey> Positions) : GroupRecord(Group);

/// <summary>Records the deletion of a group.</summary>
public sealed record GroupForgotten(string Group) : GroupRecord(Group);

/// <summary>
/// Records the offsets of a TxnOffsetCommit. They take effect only if the transaction commits. <c>Number</c> identifies the transaction
/// among those of the producer.
/// </summary>
public sealed record PositionsStaged(
    string Group, long Producer, long Number, IReadOnlyList<KeyValuePair<PositionKey, GroupPosition>> Positions) : GroupRecord(Group);

/// <summary>Records a transaction marker, which commits or discards the transaction's pending offsets in this group.</summary>
public sealed record TransactionEnded(string Group, long Producer, long Number, bool IsCommit) : GroupRecord(Group);

/// <summary>
/// Records a change to a KIP-848 group: first removes the members in <c>Removed</c>, then adds or updates those in <c>Members</c>. Applied
/// to a classic group, it converts that group to KIP-848.
/// </summary>
public sealed record ConsumerGroupChanged(string Group, int Epoch, IReadOnlyList<string> Removed, IReadOnlyList<ConsumerMember> Members)
    : GroupRecord(Group);

/// <summary>Records a group's configs.</summary>
public sealed record GroupConfigured(string Group, GroupSettings Settings) : GroupRecord(Group);

/// <summary>Records that time has passed for all groups since the previous record of this kind, or since the snapshot.</summary>
public sealed record GroupTimePassed(TimeSpan Elapsed) : GroupRecord("");

/// <summary>Records how long a group has been unused, and how long each topic with offsets has had no subscriber.</summary>
public sealed record GroupIdle(string Group, TimeSpan Idle, IReadOnlyList<KeyValuePair<TopicId, TimeSpan>> Unsubscribed)
    : GroupRecord(Group);

/// <summary>A member of a share group. Its epoch stays the same, because no partition is ever revoked for another member.</summary>
public sealed record ShareMember(string Id, int Epoch, string? Rack, GroupClient Client, IReadOnlyList<string> Topics);

/// <summary>Records that members have left a share group, joined it or changed their subscription.</summary>
public sealed record ShareGroupChanged(string Group, int Epoch, IReadOnlyList<string> Removed, IReadOnlyList<ShareMember> Members)
    : GroupRecord(Group);
