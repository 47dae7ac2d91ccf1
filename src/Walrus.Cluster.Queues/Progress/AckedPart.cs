using System.Collections.Immutable;
using Walrus.Storage;

namespace Walrus.Cluster.Queues;

/// <summary>
/// Offsets that a consumer group has acknowledged in one partition: all below <paramref name="Position"/>, plus sorted, non-adjacent
/// ranges. <paramref name="Newest"/> is the partition's newest segment at the time of the acknowledgement, or 0 if unknown. It serves to
/// detect later that the log was truncated below these offsets.
/// </summary>
internal readonly record struct AckedPart(
    PartitionNumber Partition, Offset Position, ImmutableArray<OffsetRange> Ranges, SegmentNumber Newest = default)
{
    public void AddTo(QueueProgress progress)
    {
        progress.Acked.RaiseTo(Position);
        foreach (OffsetRange range in Ranges)
        {
            progress.Acked.Add(range);
        }

        progress.RemoveAcknowledgedFailures();
        progress.Newest = Newest.Value > progress.Newest.Value ? Newest : progress.Newest;
    }

    /// <summary>
    /// Returns a copy in which each range is widened to the enclosing range in <paramref name="all"/>, which must already include these
    /// acknowledgements. Consumers never acknowledge the offsets that compaction removed, so without widening, the stored ranges would
    /// never merge.
    /// </summary>
    public AckedPart WidenedTo(AckedOffsets all) =>
        Of(Partition, all.Position, Ranges.Select(range => all.RangeAround(range.From)).OfType<OffsetRange>(), Newest);

    /// <summary>Creates an instance from ranges sorted by start, merging those that overlap or touch.</summary>
    public static AckedPart Of(PartitionNumber partition, Offset position, IEnumerable<OffsetRange> ranges, SegmentNumber newest)
    {
        ImmutableArray<OffsetRange>.Builder apart = ImmutableArray.CreateBuilder<OffsetRange>();
        foreach (OffsetRange range in ranges)
        {
            if (apart.Count > 0 && range.From <= apart[^1].To)
            {
                apart[^1] = apart[^1] with { To = Offset.Max(apart[^1].To, range.To) };
            }
            else
            {
                apart.Add(range);
            }
        }

        return new AckedPart(partition, position, apart.ToImmutable(), newest);
    }
}
