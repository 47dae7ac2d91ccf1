using System.Collections.Immutable;

namespace Walrus.Cluster.Metadata;

/// <summary>
/// Starts a compaction pass, and cancels any other pass of the partition. Gives <paramref name="Worker"/> the exclusive right to write the
/// output to <paramref name="Segment"/>, which must be an unused slot (an empty segment reserved for compaction output).
/// </summary>
public sealed record BeginCompaction(PartitionId Partition, SegmentNumber Segment, NodeIncarnation Worker, ReplicaSet Replicas)
    : SegmentCommand(Partition, Segment);

/// <summary>Cancels the compaction pass that writes to <paramref name="Segment"/>. Nodes delete its output after this commits.</summary>
public sealed record AbortCompaction(PartitionId Partition, SegmentNumber Segment) : SegmentCommand(Partition, Segment);

/// <summary>
/// Completes a compaction pass: its output segment replaces all earlier segments. A majority of the output's replicas must have flushed it.
/// Nodes delete the input segments after this commits.
/// </summary>
/// <param name="Partition">The partition.</param>
/// <param name="Result">The outcome of the pass, including the number of its output segment.</param>
/// <param name="Bytes">The size of one replica of the output.</param>
/// <param name="TombstonesEnd">
/// The new <see cref="TombstoneRange.End"/>, or 0 if no removable tombstone remains.
/// </param>
/// <param name="KeepsTombstoneTime">
/// True if the tombstone range is unchanged from the previous pass, so that its retention timer is not restarted.
/// </param>
public sealed record CompleteCompaction(
    PartitionId Partition, CompactionResult Result, long Bytes, Offset TombstonesEnd, bool KeepsTombstoneTime)
    : SegmentCommand(Partition, Result.Segment);

/// <summary>
/// Starts the <c>delete.retention.ms</c> timer of the compacted tombstones by setting <see cref="TombstoneRange.Since"/>. Has no effect
/// unless <paramref name="Segment"/> is still the output of the latest compaction pass.
/// </summary>
public sealed record StartTombstoneRetention(PartitionId Partition, SegmentNumber Segment, EntryTimestamp Now)
    : SegmentCommand(Partition, Segment);

/// <summary>Requests compaction of a topic up to the offsets <paramref name="Ends"/>, which are indexed by partition.</summary>
public sealed record RequestCompaction(TopicId Topic, ImmutableArray<Offset> Ends) : MetadataCommand;
