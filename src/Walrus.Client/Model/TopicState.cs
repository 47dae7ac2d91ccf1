using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>A topic's segments, as returned by STATE. The top-level properties describe partition 0.</summary>
public sealed record TopicState
{
    /// <summary>The open segment's number, from 1.</summary>
    public required int CurrentSegment { get; init; }

    /// <summary>The node that leads the open segment.</summary>
    public required long LeaderNode { get; init; }

    /// <summary>The offset at which the open segment begins.</summary>
    public required long LastSealedEntryOffset { get; init; }

    /// <summary>The entry count of each sealed segment, by segment number.</summary>
    public required IReadOnlyDictionary<int, long> SealedSegments { get; init; }

    /// <summary>The leader's node ID for each segment, including the open one, by segment number.</summary>
    public required IReadOnlyDictionary<int, long> SegmentLeaders { get; init; }

    /// <summary>All partitions in order. Empty if the broker does not report them.</summary>
    public required IReadOnlyList<PartitionState> Partitions { get; init; }

    /// <summary>The hash function that maps keys to partitions.</summary>
    public Partitioner Partitioner { get; init; }

    /// <summary>The topic that a schedule topic delivers to. Null for any other topic.</summary>
    public string? ScheduleTarget { get; init; }

    /// <summary>
    /// The topic's ID, which changes when a topic is deleted and recreated. <see cref="TopicId.None"/> if the broker does not report it.
    /// </summary>
    internal TopicId Id { get; init; }

    /// <summary>
    /// Whether the topic may contain Kafka transaction markers. If true, the broker also supports the SKIP option of READ requests;
    /// otherwise it may be too old for that option.
    /// </summary>
    internal bool HasTransactions => Partitions.Any(static partition => partition.StableOffset is not null);

    internal static TopicState From(StateDocument document) => new()
    {
        CurrentSegment = document.CurrentSegment,
        LeaderNode = document.LeaderNode,
        LastSealedEntryOffset = document.LastSealedEntryOffset,
        SealedSegments = document.SealedSegments,
        SegmentLeaders = document.SegmentLeaders,
        Partitions = document.Partitions is null ? [] : [.. document.Partitions.Select(PartitionState.From)],
        Id = new TopicId(document.Id ?? 0),
        Partitioner = Partitioners.Find(document.Partitioner) ?? Partitioner.Crc32C,
        ScheduleTarget = document.ScheduleTarget,
    };
}

/// <summary>One partition's segments.</summary>
/// <param name="Partition">The zero-based number.</param>
/// <param name="CurrentSegment">The open segment's number, from 1.</param>
/// <param name="LeaderNode">The node that leads the open segment.</param>
/// <param name="LastSealedEntryOffset">The offset at which the open segment begins.</param>
/// <param name="StartOffset">The first offset that can still be read.</param>
/// <param name="EndOffset">
/// The end offset visible to readers (exclusive). Null while it is unknown because the open segment's leader is unavailable.
/// </param>
/// <param name="SealedSegments">The entry count of each sealed segment, by segment number.</param>
public sealed record PartitionState(
    int Partition,
    int CurrentSegment,
    long LeaderNode,
    long LastSealedEntryOffset,
    long StartOffset,
    long? EndOffset,
    IReadOnlyDictionary<int, long> SealedSegments)
{
    /// <summary>
    /// The last stable offset, at which reads stop. An open Kafka transaction holds it at that transaction's first offset. Null if the end
    /// offset is null, or if the cluster has never had a transactional producer.
    /// </summary>
    public long? StableOffset { get; init; }

    /// <summary>The offset at which reads stop now, or null if it is unknown.</summary>
    internal long? ReadableEnd => StableOffset ?? EndOffset;

    /// <summary>The end offset of the segment into which compaction has merged earlier segments, or null.</summary>
    internal long? CompactedEnd { get; private init; }

    internal static PartitionState From(PartitionDocument document) => new(
        document.Partition,
        document.CurrentSegment,
        document.LeaderNode,
        document.LastSealedEntryOffset,
        document.StartOffset,
        document.EndOffset,
        document.SealedSegments) { CompactedEnd = document.CompactedEnd, StableOffset = document.StableOffset };
}
