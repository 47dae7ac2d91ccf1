using System.Collections.Immutable;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>What is done with in one partition, beside what was before.</summary>
/// <param name="Partition">Which.</param>
/// <param name="Position">Everything below.</param>
/// <param name="Ranges">And these: in order, none empty, not touching one another.</param>
/// <param name="Newest">The last segment that the partition had then, see <see cref="PartitionMetadata.CutBelow"/>; 0 when it was not recorded.</param>
internal readonly record struct AckedPart(PartitionNumber Partition, Offset Position, ImmutableArray<OffsetRange> Ranges, SegmentNumber Newest = default)
{
    /// <summary>Notes it.</summary>
    public void AddTo(GroupProgress progress)
    {
        progress.Acked.RaiseTo(Position);
        foreach (OffsetRange range in Ranges)
        {
            progress.Acked.Add(range);
        }

        progress.Newest = Newest.Value > progress.Newest.Value ? Newest : progress.Newest;
    }

    /// <summary>A part of ranges that are given in the order of their beginnings, and may touch and overlap.</summary>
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
