namespace Walrus.Cli.Backup;

/// <summary>A segment as the broker describes it.</summary>
/// <param name="Number">Its number.</param>
/// <param name="Epoch">How often the right to write it changed hands: with the same epoch an offset means the same entry.</param>
/// <param name="First">The first offset that is wanted of it.</param>
/// <param name="End">The offset behind the last one that is wanted.</param>
internal readonly record struct WantedSegment(int Number, long Epoch, long First, long End);

/// <summary>Entries that have to be copied.</summary>
/// <param name="Segment">Of which segment.</param>
/// <param name="First">The first of them.</param>
internal readonly record struct MissingRun(WantedSegment Segment, long First);

/// <summary>Decides what of a partition has to be copied. Pure.</summary>
/// <param name="Kept">Files that are there and stay, in the order of offsets.</param>
/// <param name="Missing">What is to be copied, the newest first: what retention takes meanwhile is then at the beginning, and leaves no gap.</param>
internal sealed record BackupPlan(IReadOnlyList<BackupRun> Kept, IReadOnlyList<MissingRun> Missing)
{
    /// <summary>
    /// A file smaller than this is copied anew together with what follows it: so a partition that grows slowly does not become a heap of small files.
    /// </summary>
    public const long SmallBytes = 4 * 1024 * 1024;

    /// <summary>The plan for segments in their order, when <paramref name="there"/> are the files of the partition so far.</summary>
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

    /// <summary>The file that leads on furthest from an offset.</summary>
    private static BackupRun? Next(IReadOnlyCollection<BackupRun> there, WantedSegment segment, long at) =>
        there.Where(run => run.Segment == segment.Number && run.Epoch == segment.Epoch && run.First <= at && run.End > at).MaxBy(run => run.End);
}
