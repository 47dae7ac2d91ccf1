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

    /// <summary>Segment number to entry count, for each sealed segment.</summary>
    public required IReadOnlyDictionary<int, long> SealedSegments { get; init; }

    /// <summary>Segment number to its leader, the open segment included.</summary>
    public required IReadOnlyDictionary<int, long> SegmentLeaders { get; init; }

    /// <summary>All partitions in order. Empty if the broker does not report them.</summary>
    public required IReadOnlyList<PartitionState> Partitions { get; init; }

    /// <summary>The hash function that maps keys to partitions.</summary>
    public Partitioner Partitioner { get; init; }

    /// <summary>
    /// Distinguishes a recreated topic from its predecessor. <see cref="TopicId.None"/> if the broker does not report it.
    /// </summary>
    internal TopicId Id { get; init; }

    /// <summary>Whether offsets may belong to transaction markers. Only then is the broker known to accept READ with SKIP.</summary>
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
    };
}

/// <summary>One partition's segments.</summary>
/// <param name="Partition">The zero-based number.</param>
/// <param name="CurrentSegment">The open segment's number, from 1.</param>
/// <param name="LeaderNode">The node that leads the open segment.</param>
/// <param name="LastSealedEntryOffset">The offset at which the open segment begins.</param>
/// <param name="StartOffset">The first offset that can still be read.</param>
/// <param name="EndOffset">
/// The end offset visible to readers (exclusive); null while that is not known, because the open segment's leader is gone.
/// </param>
/// <param name="SealedSegments">Segment number to entry count, for each sealed segment.</param>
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
    /// The offset at which reads stop: the first offset of the oldest open Kafka transaction. Null if the end offset is null, or if the
    /// cluster has never had a transactional producer.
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
