using System.Text.Json.Serialization;

namespace Walrus.Protocol;

/// <summary>The SAVE response: cluster metadata for a backup.</summary>
/// <param name="ClusterId">The cluster id.</param>
/// <param name="Level">The active format level.</param>
/// <param name="Shares">The number of consumer offset shards. <c>SAVE share</c> returns one shard.</param>
/// <param name="Defaults">The default topic settings.</param>
/// <param name="Topics">All non-internal topics, sorted by name.</param>
/// <param name="Access">The users, credentials, grants and access mode.</param>
internal sealed record SavedClusterDocument(
    string ClusterId, int Level, int Shares, OwnSettingsDocument Defaults, IReadOnlyList<SavedTopicDocument> Topics, AccessPatch Access);

/// <summary>A topic in the SAVE response.</summary>
/// <param name="Name">The topic name.</param>
/// <param name="Id">The id within the cluster.</param>
/// <param name="Uuid">The globally unique id.</param>
/// <param name="Partitions">The partition count.</param>
/// <param name="Settings">The overrides of the cluster defaults.</param>
/// <param name="Kept">Kafka topic configs, one <c>name=value</c> per line.</param>
internal sealed record SavedTopicDocument(string Name, long Id, Guid Uuid, int Partitions, OwnSettingsDocument Settings, string Kept)
{
    internal bool IsSchedule => $"\n{Kept}".Contains($"\n{ScheduleNames.Target}=", StringComparison.Ordinal);
}

/// <summary>Consumer offsets for a backup. SAVE with a shard number returns them, and RESTORE accepts them.</summary>
/// <param name="Cursors">Named read positions, including the one that GET uses.</param>
/// <param name="Groups">The offsets of native consumer groups, with one item per group and partition.</param>
/// <param name="KafkaGroups">The committed offsets of Kafka consumer groups.</param>
internal sealed record PositionsDocument(
    IReadOnlyList<SavedCursorDocument> Cursors, IReadOnlyList<SavedGroupDocument> Groups, IReadOnlyList<SavedCommitDocument> KafkaGroups)
{
    /// <summary>The configs of the Kafka groups that have any. Null if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<SavedGroupConfigDocument>? GroupConfigs { get; init; }

    internal static PositionsDocument Concat(IReadOnlyCollection<PositionsDocument> shards) => new(
        [.. shards.SelectMany(static shard => shard.Cursors)],
        [.. shards.SelectMany(static shard => shard.Groups)],
        [.. shards.SelectMany(static shard => shard.KafkaGroups)])
    {
        GroupConfigs = shards.SelectMany(static shard => shard.GroupConfigs ?? []).ToArray() is [_, ..] configs ? configs : null,
    };
}

/// <summary>The configs of a Kafka group, in a backup.</summary>
/// <param name="Group">The group ID.</param>
/// <param name="Configs">The configs that override the defaults, by their Kafka names.</param>
internal sealed record SavedGroupConfigDocument(string Group, IReadOnlyDictionary<string, string> Configs);

/// <summary>The offset of a cursor (a named read position) in a backup.</summary>
/// <param name="Topic">The topic's name.</param>
/// <param name="Id">The topic ID, which distinguishes topics that have had the same name. RESTORE ignores it.</param>
/// <param name="Partition">The partition number.</param>
/// <param name="Cursor">The cursor's name.</param>
/// <param name="Position">The next offset to deliver.</param>
internal sealed record SavedCursorDocument(string Topic, long Id, int Partition, string Cursor, long Position);

/// <summary>A native consumer group's progress in one partition, in a backup.</summary>
/// <param name="Topic">The topic's name.</param>
/// <param name="Id">The topic ID, as in <see cref="SavedCursorDocument"/>.</param>
/// <param name="Partition">The partition number.</param>
/// <param name="Group">The group's name.</param>
/// <param name="Position">All entries below this offset are consumed.</param>
/// <param name="Done">Consumed ranges above the position, as pairs of start and exclusive end.</param>
internal sealed record SavedGroupDocument(string Topic, long Id, int Partition, string Group, long Position, IReadOnlyList<long> Done)
{
    /// <summary>The stored delivery counts, as triples: offset, count, and 0 (retry), 1 (exhausted) or 2 (rejected).</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<long>? Failures { get; init; }

    /// <summary>True if Kafka share consumers read the topic as this group.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsShareGroup { get; init; }
}

/// <summary>A Kafka consumer group's committed offset in one partition, in a backup.</summary>
/// <param name="Topic">The topic's name.</param>
/// <param name="Id">The topic ID, as in <see cref="SavedCursorDocument"/>.</param>
/// <param name="Partition">The partition number.</param>
/// <param name="Group">The group's name.</param>
/// <param name="Position">The next offset that the group reads.</param>
/// <param name="Metadata">The metadata string that the client committed with the offset.</param>
internal sealed record SavedCommitDocument(string Topic, long Id, int Partition, string Group, long Position, string Metadata);

/// <summary>The argument of RESTORE. Null properties are ignored.</summary>
internal sealed record RestorePatch
{
    /// <summary>The topic to create or configure.</summary>
    public RestoredTopicDocument? Topic { get; init; }

    /// <summary>The consumer offsets to set. They must not exceed the log end offsets.</summary>
    public PositionsDocument? Positions { get; init; }

    /// <summary>A step of rebuilding the cluster from its object store.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public AdoptionDocument? Adoption { get; init; }
}

/// <summary>Creates a topic with given start offsets, or configures an existing topic. Creation fails if the name is in use.</summary>
/// <param name="Name">The topic's name.</param>
/// <param name="Starts">The first offset of each partition; empty for an existing topic.</param>
/// <param name="Settings">The topic's overrides of the cluster defaults.</param>
/// <param name="Kept">Kafka topic configs, one <c>name=value</c> per line.</param>
internal sealed record RestoredTopicDocument(string Name, IReadOnlyList<long> Starts, OwnSettingsDocument Settings, string Kept)
{
    /// <summary>Whether a schedule topic may deliver. Otherwise it is paused, because its original may still be delivering.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool ResumesSchedule { get; init; }
}
