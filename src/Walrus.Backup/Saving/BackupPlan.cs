using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Walrus.Protocol;

namespace Walrus.Backup;

/// <summary>An offset range (end exclusive) to back up from one segment.</summary>
/// <param name="Number">The segment number.</param>
/// <param name="Base">The segment's base offset.</param>
/// <param name="Epoch">Files with the same value have the same records, and can be reused.</param>
/// <param name="First">The first offset.</param>
/// <param name="End">The end offset.</param>
/// <param name="IsStable">True if every transaction in the range had ended at the cut.</param>
internal readonly record struct WantedSegment(int Number, long Base, long Epoch, long First, long End, bool IsStable)
{
    /// <summary>Splits a partition's part of a cut at the segment boundaries and at the last stable offset.</summary>
    public static IEnumerable<WantedSegment> Of(string cluster, PartitionCutDocument cut, IReadOnlyList<DescribedSegmentDocument> segments)
    {
        foreach (var (index, segment) in segments.Index())
        {
            var first = Math.Max(segment.Base, cut.Start);
            var end = Math.Min(index + 1 < segments.Count ? segments[index + 1].Base : cut.End, cut.End);
            var stable = Math.Min(Math.Max(cut.Stable, first), end);

            // A rebuilt cluster repeats the lost cluster's topic IDs, segment numbers, epochs and offsets, with other records.
            var origin = $"{cluster} {segment.Epoch}";
            if (first < stable)
            {
                yield return new WantedSegment(segment.Segment, segment.Base, Hash(origin), first, stable, IsStable: true);
            }

            // These files lack the transactions that were open at this cut, so a later cut must not reuse them.
            if (stable < end)
            {
                yield return new WantedSegment(segment.Segment, segment.Base, Hash($"{origin} {cut.End}"), stable, end, IsStable: false);
            }
        }
    }

    private static long Hash(string text) =>
        BinaryPrimitives.ReadInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(text))) & (Offset.NumberMax - 1);
}

/// <summary>The part of a segment, from <paramref name="First"/>, that is not yet backed up.</summary>
internal readonly record struct MissingRun(WantedSegment Segment, long First);

/// <summary>The incremental backup plan for one partition.</summary>
/// <param name="Retained">The reusable files, in offset order.</param>
/// <param name="Missing">The ranges to copy, newest first, so that concurrent retention cannot create a gap.</param>
internal sealed record BackupPlan(IReadOnlyList<BackupRun> Retained, IReadOnlyList<MissingRun> Missing)
{
    /// <summary>
    /// If a segment's last backup file is smaller than this, the next backup rewrites it together with the new records, to avoid many small
    /// files.
    /// </summary>
    public const long SmallBytes = 4 * 1024 * 1024;

    /// <summary>
    /// Decides which of a partition's existing backup files to reuse, and which offset ranges to copy. <paramref name="segments"/> must be
    /// in offset order.
    /// </summary>
    public static BackupPlan Of(IEnumerable<WantedSegment> segments, IReadOnlyCollection<BackupRun> there)
    {
        var kept = new List<BackupRun>();
        var missing = new List<MissingRun>();
        foreach (var segment in segments)
        {
            var chain = new List<BackupRun>();
            var at = segment.First;
            while (at < segment.End && Next(there, segment, at) is { } next)
            {
                chain.Add(next);
                at = next.End;
            }

            if (at < segment.End)
            {
                if (chain is [.., { Bytes: < SmallBytes } small])
                {
                    chain.RemoveAt(chain.Count - 1);
                    at = Math.Max(small.First, segment.First);
                }

                missing.Insert(0, new MissingRun(segment, at));
            }

            kept.AddRange(chain);
        }

        return new BackupPlan(kept, missing);
    }

    /// <summary>
    /// Among the segment's backup files that contain offset <paramref name="at"/> and end within the range, returns the longest, or null.
    /// </summary>
    private static BackupRun? Next(IReadOnlyCollection<BackupRun> there, WantedSegment segment, long at) =>
        there.Where(run => run.Segment == segment.Number && run.Epoch == segment.Epoch && run.First <= at && run.End > at)
            .Where(run => run.End <= segment.End)
            .MaxBy(run => run.End);
}
