using System.Collections.Immutable;

namespace Walrus.Cluster;

/// <summary>Gives <paramref name="Worker"/> the exclusive right to write an unused slot, and cancels any other pass.</summary>
public sealed record BeginCompaction(PartitionId Partition, SegmentNumber Segment, NodeIncarnation Worker, ReplicaSet Replicas)
    : SegmentCommand(Partition, Segment);

/// <summary>Cancels the pass of a slot. Nodes delete its output after this commits.</summary>
public sealed record AbortCompaction(PartitionId Partition, SegmentNumber Segment) : SegmentCommand(Partition, Segment);

/// <summary>
/// Replaces all segments before the slot with the pass's output, which an ack quorum must have flushed. Nodes delete the input segments
/// after this commits.
/// </summary>
/// <param name="Partition">The partition.</param>
/// <param name="Result">The pass's outcome, which names the slot.</param>
/// <param name="Bytes">The size of one replica of the output.</param>
/// <param name="TombstonesEnd">
/// The new <see cref="TombstoneRange.End"/>, or 0 if no removable tombstone remains.
/// </param>
/// <param name="KeepsTombstoneTime">True if the range is the previous one, whose retention time keeps running.</param>
public sealed record CompleteCompaction(
    PartitionId Partition, CompactionResult Result, long Bytes, Offset TombstonesEnd, bool KeepsTombstoneTime)
    : SegmentCommand(Partition, Result.Segment);

/// <summary>Sets <see cref="TombstoneRange.Since"/>, if <paramref name="Segment"/> is still the output of the latest pass.</summary>
public sealed record StartTombstoneRetention(PartitionId Partition, SegmentNumber Segment, EntryTimestamp Now)
    : SegmentCommand(Partition, Segment);

/// <summary>Requests compaction of a topic up to the offsets <paramref name="Ends"/>, which are indexed by partition.</summary>
public sealed record RequestCompaction(TopicId Topic, ImmutableArray<Offset> Ends) : MetadataCommand;
