namespace Walrus.Cluster;

/// <summary>What a partition's leader does next for log compaction.</summary>
internal enum CompactionStep
{
    None,

    /// <summary>Cancel the pending pass, because its worker has stopped.</summary>
    Abort,

    /// <summary>Propose <see cref="StartTombstoneRetention"/>.</summary>
    StartTombstoneRetention,

    /// <summary>Roll over the open segment, which makes its records compactable and creates a slot.</summary>
    Roll,

    /// <summary>Run a pass.</summary>
    Compact,
}

/// <summary>Decides when one partition is compacted.</summary>
/// <param name="Partition">The partition's metadata.</param>
/// <param name="Settings">The topic's settings.</param>
/// <param name="MinAge">See <see cref="CompactionOptions.MinAge"/>.</param>
/// <param name="Now">The leader's clock.</param>
/// <param name="TrustsClock">False if the clock may be wrong.</param>
internal readonly record struct CompactionPolicy(
    PartitionMetadata Partition, CompactionSettings Settings, TimeSpan MinAge, EntryTimestamp Now, bool TrustsClock)
{
    /// <summary>More compactable segments than this are merged regardless of the dirty ratio, which bounds the metadata.</summary>
    private const int MaxSegments = 64;

    /// <summary>
    /// An open segment is rolled over at this age if it is larger than the compacted segment, regardless of <c>segment.ms</c>.
    /// </summary>
    private const long LargeSegmentAgeMs = 10 * 60 * 1000;

    private const long LargeSegmentBytes = 1024 * 1024;

    /// <summary>The last stable offset, beyond which nothing is compacted. Null if there are no transactions.</summary>
    public Offset? StableEnd { get; init; }

    /// <summary>The first offset that has not been deduplicated.</summary>
    public Offset DirtyStart => Offset.Max(Partition.Compaction.CleanEnd, Partition.Start);

    /// <summary>The end of the sealed segments that are old enough to be compacted. At least <see cref="DirtyStart"/>.</summary>
    public Offset DirtyEnd
    {
        get
        {
            CompactionPolicy policy = this;
            return Offset.Max(Partition.Segments.FindLast(policy.IsOldEnough)?.SealedEnd ?? Offset.Zero, DirtyStart);
        }
    }

    /// <summary>
    /// True once <c>delete.retention.ms</c> has passed for the oldest tombstones. The duration of one metadata lease is added, because a
    /// node can serve the removed values for that long.
    /// </summary>
    public bool AreTombstonesExpired => TrustsClock
        && Partition.Compaction.Tombstones is { Since: { } since }
        && Partition.Compaction.CleanEnd > Partition.Start
        && AgeOf(since) - MetadataLease.Duration.TotalMilliseconds >= Settings.DeleteRetentionMs;

    private bool IsRequested => Partition.Compaction.RequestedEnd > DirtyStart;

    /// <summary>Returns the next step. <paramref name="isRunning"/> tells whether a worker is still running its pass.</summary>
    public CompactionStep Decide(OpenSegmentFacts open, Func<NodeIncarnation, bool> isRunning)
    {
        CompactionState state = Partition.Compaction;
        if (Partition.PendingOutput is not null && !isRunning(state.Pending!.Worker))
        {
            return CompactionStep.Abort;
        }

        if (TrustsClock && state.Tombstones is { Since: null } && Partition.CompactedEnd is not null)
        {
            return CompactionStep.StartTombstoneRetention;
        }

        Offset dirtyEnd = DirtyEnd;
        bool isDue = Partition.PendingOutput is null && IsDue(dirtyEnd);
        if (isDue && FindSlot(dirtyEnd) is not null)
        {
            return CompactionStep.Compact;
        }

        // An unused slot can be waiting for the producer snapshot of the open segment. Another rollover would only delay that.
        PartitionMetadata partition = Partition;
        bool needsSlot = isDue && !partition.Segments.Exists(slot => partition.IsUnused(slot) && slot.Base >= dirtyEnd);
        return !open.IsStuck && (needsSlot || ShouldRoll(open)) ? CompactionStep.Roll : CompactionStep.None;
    }

    /// <summary>Returns the slot that makes a pass copy the fewest records beyond <paramref name="cleanEnd"/>, or null.</summary>
    public SegmentMetadata? FindSlot(Offset cleanEnd)
    {
        (PartitionMetadata partition, Offset? stableEnd) = (Partition, StableEnd);
        return partition.Segments.Where(slot => slot.Base >= cleanEnd && !(slot.Base > stableEnd) && partition.CanCompactInto(slot))
            .MinBy(static slot => (slot.Base, -slot.Number.Value));
    }

    private bool IsDue(Offset dirtyEnd)
    {
        if (dirtyEnd <= Partition.Start)
        {
            return false;
        }

        Offset dirtyStart = DirtyStart;
        SegmentMetadata[] inputs = [.. Partition.Segments.TakeWhile(segment => segment.SealedEnd <= dirtyEnd)];
        SegmentMetadata[] dirty = [.. inputs.Where(segment => segment.SealedLength > 0 && segment.SealedEnd > dirtyStart)];
        if (AreTombstonesExpired || inputs.Count(static segment => !segment.IsSlot) > MaxSegments)
        {
            return true;
        }

        return dirty is [var oldest, ..]
            && (IsRequested
                || oldest.SealedEnd == Partition.CompactedEnd // The last pass did not deduplicate all that it copied.
                || (oldest.Facts.Times is { } times && AgeOf(times.First) >= Settings.MaxLagMs)
                || dirty.Any(static segment => segment.KnownBytes is null)
                || dirty.Sum(SizeOf) >= Settings.MinDirtyRatio * inputs.Sum(SizeOf));

        static double SizeOf(SegmentMetadata segment) => segment.KnownBytes ?? 0;
    }

    private bool ShouldRoll(OpenSegmentFacts open)
    {
        if (open.Entries == 0)
        {
            // Segments from before the topic became compacted may have no arrival times. A rollover bounds their age.
            return Partition.Last.Base > DirtyStart && !Partition.Segments.Exists(static segment => segment.IsSlot);
        }

        double age = open.FirstAppend is { } first ? AgeOf(first) : 0;
        long compactedBytes = Partition.CompactedEnd is null ? 0 : Partition.First.KnownBytes ?? 0;
        return Partition.Compaction.RequestedEnd > Partition.Last.Base
            || age >= Math.Max(MinAge.TotalMilliseconds, Math.Min(Settings.SegmentMs, Settings.MaxLagMs))
            || (age >= LargeSegmentAgeMs && open.Bytes > Math.Max(LargeSegmentBytes, compactedBytes));
    }

    private bool IsOldEnough(SegmentMetadata segment) => segment is { IsSealed: true, Facts.Times: { } times }
        && !(segment.SealedEnd > StableEnd)
        && Math.Max(AgeOf(times.Last), 0) >= Math.Max(Settings.MinLagMs, IsRequested ? 0 : MinAge.TotalMilliseconds);

    private double AgeOf(EntryTimestamp time) => Now.UnixMilliseconds - time.UnixMilliseconds;
}
