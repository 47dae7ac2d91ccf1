using Walrus.Protocol;

namespace Walrus.Cli.Backup;

/// <summary>
/// The offset range to back up from a segment (end exclusive). Within one epoch, an offset always identifies the same entry.
/// </summary>
internal readonly record struct WantedSegment(int Number, long Epoch, long First, long End);

/// <summary>The part of a segment, from <paramref name="First"/>, that is not yet backed up.</summary>
internal readonly record struct MissingRun(WantedSegment Segment, long First);

/// <summary>The incremental backup plan for one partition.</summary>
/// <param name="Kept">The reusable files, in offset order.</param>
/// <param name="Missing">The ranges to copy, newest first, so that concurrent retention cannot create a gap.</param>
internal sealed record BackupPlan(IReadOnlyList<BackupRun> Kept, IReadOnlyList<MissingRun> Missing)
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
        foreach (var segment in segments.Where(segment => segment.End > segment.First))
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
    /// Among the segment's backup files that contain offset <paramref name="at"/>, returns the one that ends last. Null if there is none.
    /// </summary>
    private static BackupRun? Next(IReadOnlyCollection<BackupRun> there, WantedSegment segment, long at) =>
        there.Where(run => run.Segment == segment.Number && run.Epoch == segment.Epoch && run.First <= at && run.End > at)
            .MaxBy(run => run.End);
}
