using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>What a partition's leader does next for log compaction.</summary>
internal enum CompactionStep
{
    None,

    /// <summary>Cancel the pending compaction pass, because the node that was writing its output is no longer running it.</summary>
    Abort,

    /// <summary>Propose <see cref="StartTombstoneRetention"/>.</summary>
    StartTombstoneRetention,

    /// <summary>
    /// Roll over the open segment. This makes its records compactable, and reserves an empty segment for the compaction output.
    /// </summary>
    Roll,

    /// <summary>Run a compaction pass.</summary>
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
    /// <summary>
    /// Above this number of compactable segments, a pass merges them regardless of the dirty ratio. This bounds the metadata size.
    /// </summary>
    private const int MaxSegments = 64;

    /// <summary>
    /// The age at which an open segment is rolled over regardless of <c>segment.ms</c>, if it has grown larger than the output of the last
    /// compaction pass.
    /// </summary>
    private const long LargeSegmentAgeMs = 10 * 60 * 1000;

    private const long LargeSegmentBytes = 1024 * 1024;

    /// <summary>The last stable offset, beyond which nothing is compacted. Null if there are no transactions.</summary>
    public Offset? StableEnd { get; init; }

    /// <summary>See <see cref="Cluster.UploadedStableEnd"/>. Null if the topic is not tiered or there are no transactions.</summary>
    public Offset? UploadedStableEnd { get; init; }

    /// <summary>
    /// True for a mirror topic. Its source may keep a tombstone for longer, so their retention begins only with the promotion.
    /// </summary>
    public bool KeepsTombstones { get; init; }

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
    /// True once <c>delete.retention.ms</c>, plus the duration of a <see cref="MetadataLease"/>, has passed for the oldest tombstones. The
    /// extra time is needed because a node with stale metadata can still serve the deleted values for that long.
    /// </summary>
    public bool AreTombstonesExpired => TrustsClock && !KeepsTombstones
        && Partition.Compaction.Tombstones is { Since: { } since }
        && Partition.Compaction.CleanEnd > Partition.Start
        && AgeOf(since) - MetadataLease.Duration.TotalMilliseconds >= Settings.DeleteRetentionMs;

    private bool IsRequested => Partition.Compaction.RequestedEnd > DirtyStart;

    /// <summary>
    /// Returns the partition's next compaction step. <paramref name="isRunning"/> returns true if the given node is still running its
    /// pending pass.
    /// </summary>
    public CompactionStep Decide(OpenSegmentFacts open, Func<NodeIncarnation, bool> isRunning)
    {
        CompactionState state = Partition.Compaction;
        if (Partition.PendingOutput is not null && !isRunning(state.Pending!.Worker))
        {
            return CompactionStep.Abort;
        }

        if (TrustsClock && !KeepsTombstones && state.Tombstones is { Since: null } && Partition.CompactedEnd is not null)
        {
            return CompactionStep.StartTombstoneRetention;
        }

        // A request covers the open segment too. Without this rollover, a second pass would rewrite all records again.
        if (state.RequestedEnd > Partition.Last.Base && open is { Entries: > 0, IsStuck: false })
        {
            return CompactionStep.Roll;
        }

        Offset dirtyEnd = DirtyEnd;
        bool isDue = Partition.PendingOutput is null && IsDue(dirtyEnd);
        if (isDue && FindSlot(dirtyEnd) is not null)
        {
            return DecideWhenDue(open, dirtyEnd);
        }

        // A slot (a segment reserved for compaction output) can be unusable until the open segment's producer snapshot is stored. Do not
        // roll over to create another slot, because that would only delay the snapshot.
        PartitionMetadata partition = Partition;
        bool needsSlot = isDue && !partition.Segments.Exists(slot => partition.IsUnused(slot) && slot.Base >= dirtyEnd);
        return !open.IsStuck && (needsSlot || ShouldRoll(open)) ? CompactionStep.Roll : CompactionStep.None;
    }

    /// <summary>
    /// Chooses a slot (an empty segment reserved for compaction output) at or after <paramref name="cleanEnd"/>. A pass copies all records
    /// before its slot, so the slot with the lowest offset is best. Returns null if no slot is usable.
    /// </summary>
    public SegmentMetadata? FindSlot(Offset cleanEnd)
    {
        (PartitionMetadata partition, Offset? stableEnd) = (Partition, StableEnd);
        return partition.Segments.Where(slot => slot.Base >= cleanEnd && !(slot.Base > stableEnd) && partition.CanCompactInto(slot))
            .MinBy(static slot => (slot.Base, -slot.Number.Value));
    }

    /// <summary>Returns the policy with which a pass runs, which also stops at <see cref="UploadedStableEnd"/>.</summary>
    public CompactionPolicy ForPass() => UploadedStableEnd < StableEnd ? this with { StableEnd = UploadedStableEnd } : this;

    private CompactionStep DecideWhenDue(OpenSegmentFacts open, Offset dirtyEnd)
    {
        CompactionPolicy pass = ForPass();
        if (pass.IsDue(pass.DirtyEnd) && pass.FindSlot(pass.DirtyEnd) is not null)
        {
            return CompactionStep.Compact;
        }

        // The pass waits for markers that may be in the open segment. The dirty ratio is no reason to roll it over early, because the
        // rollover could make the next pass due, and so on.
        bool isUrgent = IsRequested || AreTombstonesExpired || (dirtyEnd > DirtyStart && IsOverdue(Partition.At(DirtyStart)!));
        bool rollsEarly = isUrgent && open.Entries > 0 && PartitionTiers.Of(Partition).Pending is [];
        return !open.IsStuck && (rollsEarly || ShouldRoll(open)) ? CompactionStep.Roll : CompactionStep.None;
    }

    private bool IsOverdue(SegmentMetadata segment) => segment.Facts.Times is { } times && AgeOf(times.First) >= Settings.MaxLagMs;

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
                || IsOverdue(oldest)
                || dirty.Any(static segment => segment.KnownBytes is null)
                || dirty.Sum(SizeOf) >= Settings.MinDirtyRatio * inputs.Sum(SizeOf));

        static double SizeOf(SegmentMetadata segment) => segment.KnownBytes ?? 0;
    }

    private bool ShouldRoll(OpenSegmentFacts open)
    {
        if (open.Entries == 0)
        {
            // Segments sealed before compaction was enabled may have no arrival times, which compaction needs. A rollover stores the
            // current time, and compaction uses it as an upper bound for those segments.
            return Partition.Last.Base > DirtyStart && !Partition.Segments.Exists(static segment => segment.IsSlot);
        }

        double age = open.FirstAppend is { } first ? AgeOf(first) : 0;
        long compactedBytes = Partition.CompactedEnd is null ? 0 : Partition.First.KnownBytes ?? 0;
        return age >= Math.Max(MinAge.TotalMilliseconds, Math.Min(Settings.SegmentMs, Settings.MaxLagMs))
            || (age >= LargeSegmentAgeMs && open.Bytes > Math.Max(LargeSegmentBytes, compactedBytes));
    }

    private bool IsOldEnough(SegmentMetadata segment) => segment is { IsSealed: true, Facts.Times: { } times }
        && !(segment.SealedEnd > StableEnd)
        && Math.Max(AgeOf(times.Last), 0) >= Math.Max(Settings.MinLagMs, IsRequested ? 0 : MinAge.TotalMilliseconds);

    private double AgeOf(EntryTimestamp time) => Now.UnixMilliseconds - time.UnixMilliseconds;
}
