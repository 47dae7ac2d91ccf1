using System.Text.Json.Serialization;

namespace Walrus.Protocol;

/// <summary>The protocol that a consumer group's members use. The two kinds have separate namespaces.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<GroupKind>))]
public enum GroupKind
{
    /// <summary>A native-protocol group, whose consumers use TAKE or RECEIVE. It belongs to one topic.</summary>
    [JsonStringEnumMemberName("native")]
    Native,

    /// <summary>A group of Kafka consumers.</summary>
    [JsonStringEnumMemberName("kafka")]
    Kafka,
}

/// <summary>The response to LIST-GROUPS.</summary>
/// <param name="Groups">The groups, sorted by name.</param>
internal sealed record GroupListDocument(IReadOnlyList<GroupSummaryDocument> Groups);

/// <summary>A group in the response to LIST-GROUPS.</summary>
/// <param name="Group">The group's name.</param>
/// <param name="Kind">The group's kind.</param>
/// <param name="State">Kafka's group state, such as <c>Stable</c> or <c>Empty</c>. Null for a native group.</param>
/// <param name="Members">The member count. Null for a native group.</param>
/// <param name="Topics">The topics in which the group has offsets or assigned partitions.</param>
internal sealed record GroupSummaryDocument(string Group, GroupKind Kind, string? State, int? Members, IReadOnlyList<string> Topics);

/// <summary>The response to DESCRIBE-GROUP.</summary>
/// <param name="Groups">The Kafka group of that name, if it exists, and then the native group of each topic that has one.</param>
internal sealed record GroupDetailsDocument(IReadOnlyList<GroupDetailDocument> Groups);

/// <summary>A group in the response to DESCRIBE-GROUP.</summary>
/// <param name="Group">The group's name.</param>
/// <param name="Kind">The group's kind.</param>
/// <param name="State">Kafka's group state. Null for a native group.</param>
/// <param name="Assignor">The partition assignor, such as <c>range</c>. Null unless the group is stable.</param>
/// <param name="Members">The members. Empty for a native group.</param>
/// <param name="Offsets">Every partition that has a committed offset or is assigned, sorted by topic and partition.</param>
public sealed record GroupDetailDocument(
    string Group,
    GroupKind Kind,
    string? State,
    string? Assignor,
    IReadOnlyList<GroupMemberDocument> Members,
    IReadOnlyList<GroupOffsetDocument> Offsets)
{
    /// <summary>The state of a share group, or of a native group with queue configs. Null for other groups.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public QueueDocument? Queue { get; init; }
}

/// <summary>A member of a Kafka group.</summary>
/// <param name="MemberId">The ID that the coordinator assigned.</param>
/// <param name="InstanceId">The <c>group.instance.id</c> of a static member.</param>
/// <param name="ClientId">The member's <c>client.id</c>.</param>
/// <param name="Host">The member's IP address.</param>
public sealed record GroupMemberDocument(string MemberId, string? InstanceId, string ClientId, string Host);

/// <summary>A group's progress in one partition.</summary>
/// <param name="Topic">The topic's name.</param>
/// <param name="Partition">The partition number.</param>
/// <param name="Offset">The committed offset, or null if there is none.</param>
/// <param name="End">The high watermark, or null while the partition has no leader.</param>
/// <param name="Lag">The number of unconsumed offsets, from the log start if none is committed. Null if the end is null.</param>
/// <param name="MemberId">The member that the partition is assigned to, or null.</param>
public sealed record GroupOffsetDocument(string Topic, int Partition, long? Offset, long? End, long? Lag, string? MemberId)
{
    /// <summary>The transactional ID whose open transaction begins at the group's offset, and so blocks read-committed consumers.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? BlockedBy { get; init; }

    /// <summary>The number of records above the offset that a queue has finished.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long DoneAbove { get; init; }
}

/// <summary>The response to LIST-OFFSETS, RESET-OFFSETS and DELETE-RECORDS.</summary>
/// <param name="Partitions">The requested partitions, in ascending order.</param>
internal sealed record OffsetsDocument(IReadOnlyList<PartitionOffsetDocument> Partitions);

/// <summary>A resolved <see cref="LogPosition"/>.</summary>
/// <param name="Partition">The partition number.</param>
/// <param name="Offset">The offset, from the log start offset to <paramref name="End"/>.</param>
/// <param name="End">The high watermark.</param>
/// <param name="Previous">The group's offset before RESET-OFFSETS, or the log start offset before DELETE-RECORDS.</param>
public sealed record PartitionOffsetDocument(int Partition, long Offset, long End, long? Previous = null);

/// <summary>The response to <c>ROTATE-SECRET</c>.</summary>
/// <param name="PendingNodes">The members that have not stored the newest secret. Unless it is empty, the old secret still works.</param>
internal sealed record SecretRotationDocument(IReadOnlyList<long> PendingNodes);
