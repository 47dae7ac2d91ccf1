using System.Collections.Immutable;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>
/// An incremental acknowledgement for one partition: all offsets below <paramref name="Position"/>, plus sorted, non-adjacent ranges.
/// <paramref name="Newest"/> is the partition's last segment at that time, or 0, for truncation detection
/// (<see cref="PartitionMetadata.FindTruncation"/>).
/// </summary>
internal readonly record struct AckedPart(
    PartitionNumber Partition, Offset Position, ImmutableArray<OffsetRange> Ranges, SegmentNumber Newest = default)
{
    public void AddTo(GroupProgress progress)
    {
        progress.Acked.RaiseTo(Position);
        foreach (OffsetRange range in Ranges)
        {
            progress.Acked.Add(range);
        }

        progress.Newest = Newest.Value > progress.Newest.Value ? Newest : progress.Newest;
    }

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
