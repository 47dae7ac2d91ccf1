using System.Text.Json.Serialization;

namespace Walrus.Protocol;

/// <summary>The DESCRIBE response: a topic's committed metadata.</summary>
internal sealed record DescriptionDocument
{
    /// <summary>The topic's name.</summary>
    public required string Name { get; init; }

    /// <summary>The topic id, which is never reused.</summary>
    public required long Id { get; init; }

    /// <summary>The effective settings.</summary>
    public required SettingsDocument Settings { get; init; }

    /// <summary>The settings that override the cluster defaults.</summary>
    public required OwnSettingsDocument OwnSettings { get; init; }

    /// <summary>
    /// The name of the retention limit that follows the cluster default although <see cref="OwnSettings"/> shows it. Null if there is none.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? InheritedRetention { get; init; }

    /// <summary>The topic's Kafka configs that have no field in <see cref="Settings"/>. Null if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, string>? Configs { get; init; }

    /// <summary>The source of a read-only mirror topic, as <c>CLUSTER-ID/TOPIC-ID</c>. Null for any other topic.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? MirrorOf { get; init; }

    /// <summary>What a schedule topic has pending. Null for any other topic.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ScheduleDocument? Schedule { get; init; }

    /// <summary>The number of groups that write their dead letters to this topic.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int DeadLetterGroups { get; init; }

    /// <summary>The topic's partitions, in ascending order.</summary>
    public required IReadOnlyList<DescribedPartitionDocument> Partitions { get; init; }
}

/// <summary>A partition in the DESCRIBE response.</summary>
/// <param name="Partition">The partition number.</param>
/// <param name="Segments">The partition's segments, in ascending order. New records are appended to the last one.</param>
internal sealed record DescribedPartitionDocument(int Partition, IReadOnlyList<DescribedSegmentDocument> Segments)
{
    /// <summary>The log start offset.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Start { get; init; }

    /// <summary>The high watermark. Null while the partition has no leader.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? End { get; init; }

    /// <summary>The size of one replica in bytes. Null if the size of a segment is unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Bytes { get; init; }

    /// <summary>The progress of log compaction. Null unless the partition is or was compacted.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public CompactionDocument? Compaction { get; init; }
}

/// <summary>A segment in the DESCRIBE response.</summary>
internal sealed record DescribedSegmentDocument
{
    /// <summary>The segment number, starting at 1.</summary>
    public required int Segment { get; init; }

    /// <summary><c>open</c>, <c>sealing</c> or <c>sealed</c>.</summary>
    public required string Status { get; init; }

    /// <summary>The offset of the segment's first entry.</summary>
    public required long Base { get; init; }

    /// <summary>The number of entries. May be null until the segment is sealed.</summary>
    public required long? Count { get; init; }

    /// <summary>The ID of the segment's leader, or of its last leader if the segment is sealed.</summary>
    public required long Leader { get; init; }

    /// <summary>The ids of the replica nodes, ascending. Empty if the segment is only in the object store.</summary>
    public required IReadOnlyList<long> Replicas { get; init; }

    /// <summary>The leader epoch, starting at 1.</summary>
    public required long Epoch { get; init; }

    /// <summary>
    /// Why the segment has a new leader: <c>rotation</c>, <c>balance</c>, <c>drain</c>, <c>shutdown</c>, <c>disk_full</c>,
    /// <c>unhealthy</c>, <c>reassignment</c> or <c>failover</c>. Null, and absent from the JSON, if the leader stayed.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? LeaderChange { get; init; }

    /// <summary>The segment's key in the object store. Null, and absent from the JSON, if it was not uploaded.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Object { get; init; }
}
