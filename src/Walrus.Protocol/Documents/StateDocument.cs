using System.Text.Json.Serialization;

namespace Walrus.Protocol;

/// <summary>
/// The response to STATE. The first five fields describe partition 0, and their names and types never change. Readers skip unknown fields.
/// The dictionaries are keyed by segment number. Pass sorted dictionaries, because they are serialized in enumeration order.
/// </summary>
internal sealed record StateDocument
{
    /// <summary>The open segment's number, from 1.</summary>
    public required int CurrentSegment { get; init; }

    /// <summary>The node that leads the open segment.</summary>
    public required long LeaderNode { get; init; }

    /// <summary>The offset at which the open segment begins, which is the total entry count of the sealed segments.</summary>
    public required long LastSealedEntryOffset { get; init; }

    /// <summary>Segment number to entry count, for each sealed segment.</summary>
    public required IReadOnlyDictionary<int, long> SealedSegments { get; init; }

    /// <summary>The leader's node ID for each segment number, including the open segment.</summary>
    public required IReadOnlyDictionary<int, long> SegmentLeaders { get; init; }

    /// <summary>Every partition, in order from 0. Null from brokers that report only partition 0.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<PartitionDocument>? Partitions { get; init; }

    /// <summary>The topic id, which changes when a topic is recreated. Null from brokers without this extension.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Id { get; init; }

    /// <summary>The name of the topic's <see cref="Walrus.Partitioner"/>. Null means <c>crc32c</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Partitioner { get; init; }

    /// <summary>The topic that a schedule topic delivers to. Null for any other topic.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? ScheduleTarget { get; init; }
}

/// <summary>One partition of a topic in the response to STATE.</summary>
internal sealed record PartitionDocument
{
    /// <summary>The partition's number, from 0.</summary>
    public required int Partition { get; init; }

    /// <summary>The open segment's number, from 1.</summary>
    public required int CurrentSegment { get; init; }

    /// <summary>The node that leads the open segment.</summary>
    public required long LeaderNode { get; init; }

    /// <summary>The offset at which the open segment begins.</summary>
    public required long LastSealedEntryOffset { get; init; }

    /// <summary>The first offset that can still be read; above 0 once retention removed entries.</summary>
    public required long StartOffset { get; init; }

    /// <summary>
    /// The end offset visible to readers (exclusive): the open segment has <c>end_offset - last_sealed_entry_offset</c> entries. Absent
    /// (null) while the end is unknown because the segment's leader is gone.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? EndOffset { get; init; }

    /// <summary>
    /// The last stable offset: the first offset of the oldest open transaction, or else the end offset. Absent if the end offset is
    /// absent, or if the cluster has never had a transactional producer.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? StableOffset { get; init; }

    /// <summary>The end offset of the first segment if compaction has merged earlier segments into it. Otherwise absent.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? CompactedEnd { get; init; }

    /// <summary>Segment number to entry count, for each sealed segment.</summary>
    public required IReadOnlyDictionary<int, long> SealedSegments { get; init; }
}
