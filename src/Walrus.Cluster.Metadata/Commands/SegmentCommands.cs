using System.Collections.Immutable;

namespace Walrus.Cluster.Metadata;

/// <summary>A command that targets one segment. Rejected if the segment does not exist.</summary>
public closed record SegmentCommand(PartitionId Partition, SegmentNumber Segment) : MetadataCommand;

/// <summary>
/// Starts a failover, or takes over an unfinished one, if the segment's epoch is still <paramref name="Expected"/>. Increments the epoch.
/// <paramref name="Coordinator"/> is the node that runs the failover and fences the replicas with the new epoch. Its incarnation must be
/// the registered one.
/// </summary>
public sealed record BeginSeal(PartitionId Partition, SegmentNumber Segment, SegmentEpoch Expected, NodeIncarnation Coordinator)
    : SegmentCommand(Partition, Segment);

/// <summary>
/// Atomically fixes a segment's end offset (exclusive) and opens the next segment. In a rollover, the leader proposes this once its
/// in-flight appends have finished. In a failover, the node that runs the failover proposes it. Any other proposer or epoch is rejected, so
/// only one seal takes effect.
/// </summary>
public sealed record CompleteSeal(
    PartitionId Partition, SegmentNumber Segment, SegmentEpoch Epoch, NodeIncarnation Proposer, Offset End, SegmentAssignment Next)
    : SegmentCommand(Partition, Segment)
{
    /// <summary>The number of offsets in the segment that have no record.</summary>
    public long Holes { get; init; }

    /// <summary>The segment's size and arrival times, as reported by its replicas.</summary>
    public SealedSegmentStats Facts { get; init; }

    /// <summary>An additional node that received the complete segment during the failover and becomes a replica.</summary>
    public NodeId? Spare { get; init; }

    /// <summary>The next segment's origin. A failover leaves it unset, because the state machine knows it.</summary>
    internal SegmentOrigin Origin { get; init; }

    /// <summary>Set by a failover that cannot rule out that the segment was longer than <see cref="End"/>.</summary>
    internal PartitionLoss? Loss { get; init; }
}

/// <summary>
/// Ends a failover by reopening a single-replica segment that was never written, under its restarted leader. This keeps restarts of an idle
/// broker from creating empty segments. Proposed by the node that runs the failover.
/// </summary>
public sealed record ContinueSegment(
    PartitionId Partition, SegmentNumber Segment, SegmentEpoch Epoch, NodeIncarnation Coordinator, NodeIncarnation Leader)
    : SegmentCommand(Partition, Segment);

/// <summary>
/// Changes a sealed segment's replica set if it is still <paramref name="Expected"/>. New replicas must already have the data, and at least
/// one old replica must remain. Idempotent.
/// </summary>
public sealed record SetReplicas(PartitionId Partition, SegmentNumber Segment, ReplicaSet Expected, ReplicaSet Replicas)
    : SegmentCommand(Partition, Segment);

/// <summary>
/// Removes a partition's sealed segments up to and including <paramref name="Through"/>. Nodes delete the data only after this commits.
/// </summary>
public sealed record TrimSegments(PartitionId Partition, SegmentNumber Through) : MetadataCommand;

/// <summary>
/// Advances log start offsets, possibly into the middle of a segment. Ignores deleted partitions, and offsets below the current log start
/// offset. Nodes delete the data only after this commits.
/// </summary>
/// <param name="Starts">
/// 1 to <see cref="StartTransition.StartsAtOnceMax"/> distinct partitions in ascending order. The proposer must ensure that no offset
/// exceeds the high watermark.
/// </param>
public sealed record AdvanceStarts(ImmutableArray<PartitionStart> Starts) : MetadataCommand;

/// <summary>A partition's new log start offset.</summary>
public readonly record struct PartitionStart(PartitionId Partition, Offset Start);

/// <summary>
/// Marks an open segment as accepting idempotent writes. Its leader proposes this after storing the producer snapshot on a majority of the
/// replicas, from which later leaders recover it (docs/internals/decisions/0010-producer-state.md).
/// </summary>
public sealed record MarkSequenced(PartitionId Partition, SegmentNumber Segment, SegmentEpoch Epoch, NodeIncarnation Leader)
    : SegmentCommand(Partition, Segment);
