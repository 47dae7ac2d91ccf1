namespace Walrus.Cluster.Metadata;

/// <summary>A partition's log compaction progress (docs/internals/decisions/0032-log-compaction.md).</summary>
public sealed record CompactionState
{
    /// <summary>The state of a partition that was never compacted.</summary>
    public static CompactionState None { get; } = new();

    /// <summary>
    /// The number of the segment that the latest compaction pass reserved for its output. Each such segment is used by at most one pass, so
    /// a segment number always identifies the same records.
    /// </summary>
    public SegmentNumber LastSlot { get; init; }

    /// <summary>The compaction pass that is writing to <see cref="LastSlot"/>, or null.</summary>
    public PendingCompaction? Pending { get; init; }

    /// <summary>The latest completed pass, or null.</summary>
    public CompactionResult? Last { get; init; }

    /// <summary>An operator has requested compaction of the records below this offset, regardless of the dirty ratio.</summary>
    public Offset RequestedEnd { get; init; }

    /// <summary>The oldest removable tombstones, or null if the compacted records have none.</summary>
    public TombstoneRange? Tombstones { get; init; }

    /// <summary>The arrival times of the latest pass's output. Null if they are unknown, as always below format level 3.</summary>
    internal ArrivalTimes? Arrivals { get; init; }

    /// <summary>Each key occurs at most once below this offset.</summary>
    public Offset CleanEnd => Last?.CleanEnd ?? Offset.Zero;
}

/// <summary>A running compaction pass.</summary>
/// <param name="Worker">The node that writes the output. The pass does not survive a restart of that node.</param>
/// <param name="Base">The output's base offset: the log start offset when the pass began.</param>
/// <param name="Replicas">The output's replicas.</param>
public sealed record PendingCompaction(NodeIncarnation Worker, Offset Base, ReplicaSet Replicas);

/// <summary>The outcome of a compaction pass.</summary>
/// <param name="Segment">The segment that the pass wrote.</param>
/// <param name="CleanEnd">Each key occurs at most once below this offset.</param>
/// <param name="FinishedAt">The worker's clock at the end of the pass.</param>
/// <param name="Duration">How long the pass took, in whole milliseconds.</param>
/// <param name="Retained">The number of records in the output.</param>
/// <param name="Removed">The number of records that the pass removed.</param>
public sealed record CompactionResult(
    SegmentNumber Segment, Offset CleanEnd, EntryTimestamp FinishedAt, TimeSpan Duration, long Retained, long Removed);

/// <summary>The tombstones below <paramref name="End"/>. Compaction has already removed all older records of their keys.</summary>
/// <param name="End">The exclusive end offset.</param>
/// <param name="Since">
/// When the <c>delete.retention.ms</c> period of these tombstones started. Null until a node sets it after the compaction pass has
/// committed, because a time read before the commit could shorten the period.
/// </param>
public sealed record TombstoneRange(Offset End, EntryTimestamp? Since);
