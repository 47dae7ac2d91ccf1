namespace Walrus.Cluster.Metadata;

/// <summary>
/// A failover that may have cut off acknowledged records (docs/internals/decisions/0093-lost-offsets.md). Stored from format level 6.
/// </summary>
/// <param name="From">The first offset that may be lost.</param>
/// <param name="ResumeAt">The lowest offset that a new record may get.</param>
/// <param name="Time">When the failover found the loss.</param>
internal sealed record PartitionLoss(Offset From, Offset ResumeAt, EntryTimestamp Time)
{
    /// <summary>Nothing records how far the lost segment had grown, so the log skips more offsets than a segment can span.</summary>
    public const long SkippedOffsets = 1_000_000_000;

    /// <summary>A segment rolls over at this span, whatever its settings. The other half is the margin for a late rollover.</summary>
    public const long SegmentSpanMax = SkippedOffsets / 2;

    /// <summary>Returns the loss of a partition's open segment from <paramref name="end"/> on.</summary>
    public static PartitionLoss Of(TopicMetadata topic, PartitionMetadata partition, Offset end, EntryTimestamp now)
    {
        // A mirror copies the same records to the same offsets again, and no client sees the offsets of an internal topic.
        if (topic.IsMirror || topic.IsInternal)
        {
            return new PartitionLoss(end, end, now);
        }

        // The lost segment may itself have skipped the offsets of an earlier loss.
        Offset assignedFrom = Offset.Max(Offset.Max(end, partition.Start), partition.Loss?.ResumeAt ?? Offset.Zero);
        return new PartitionLoss(end, new Offset(Math.Min(assignedFrom.Value + SkippedOffsets, Offset.NumberMax)), now);
    }
}
