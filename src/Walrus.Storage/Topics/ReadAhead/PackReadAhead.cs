using Walrus.Storage.Format;

namespace Walrus.Storage.Topics.ReadAhead;

/// <summary>
/// Detects sequential readers of packs (immutable data files) and prefetches for them. Packs are written with direct I/O, so they start
/// uncached. Thread-safe.
/// </summary>
/// <param name="isWanted">
/// False if kernel read-ahead is sufficient. Batches interleaved with those of other partitions are always prefetched.
/// </param>
internal sealed class PackReadAhead(bool isWanted)
{
    /// <summary>Maximum sequential readers tracked for read-ahead.</summary>
    public const int AheadStreams = 256;

    /// <summary>Read-ahead window for sequential pack reads.</summary>
    public const int ReadAheadBytes = 4 * 1024 * 1024;

    private const int Ways = 4;

    private readonly Lock _gate = new();
    private readonly Stream[] _streams = new Stream[AheadStreams];
    private long _clock;

    /// <summary>
    /// Records a read between two file positions. Near the end of the partition's batches in this file, prefetching continues into the next
    /// file, <paramref name="following"/>.
    /// </summary>
    public void Note(PackedRun run, long from, long to, PackedRun? following)
    {
        if (!isWanted && !run.Run.IsInterleaved)
        {
            return;
        }

        long bytes = run.Pack.BytesBetween(run.Run, from, to);
        long left = run.Pack.BytesBetween(run.Run, to, run.Run.End);
        ReadAheadStep step;
        lock (_gate)
        {
            Span<Stream> set = _streams.AsSpan((int)(run.Run.Partition.Value % (AheadStreams / Ways)) * Ways, Ways);
            int place = Find(set, run, from);
            bool isKnown = set[place].IsAt(run, from);
            step = isKnown ? ReadAheadPolicy.Decide(set[place].AheadBytes, bytes).Within(left + (following?.Run.Bytes ?? 0)) : default;
            bool isAtEnd = to == run.Run.End && following is not null;
            set[place] = new Stream((isAtEnd ? following! : run).Pack.Id, isAtEnd ? following!.Run.Position : to, step.To, ++_clock);
        }

        if (step.To > step.From)
        {
            run.Pack.WillNeed(run.Run, to, step.From, step.To);
            following?.Pack.WillNeed(following.Run, following.Run.Position, Math.Max(step.From - left, 0), Math.Max(step.To - left, 0));
        }
    }

    /// <summary>
    /// Returns the index of the tracked reader whose last read ended at file position <paramref name="from"/>. If there is none, returns
    /// the index of the least recently used slot.
    /// </summary>
    private static int Find(ReadOnlySpan<Stream> set, PackedRun run, long from)
    {
        int oldest = 0;
        for (int i = 0; i < set.Length; i++)
        {
            if (set[i].IsAt(run, from))
            {
                return i;
            }

            oldest = set[i].Used < set[oldest].Used ? i : oldest;
        }

        return oldest;
    }

    /// <summary>A sequential reader's state. Stores the pack id so that it does not keep a deleted pack in memory.</summary>
    private readonly record struct Stream(PackId Pack, long Next, long AheadBytes, long Used)
    {
        public bool IsAt(PackedRun run, long from) => Pack == run.Pack.Id && Next == from;
    }
}

/// <summary>A byte range to prefetch, relative to the read position.</summary>
internal readonly record struct ReadAheadStep(long From, long To)
{
    /// <summary>Clamps the range to the available bytes.</summary>
    public ReadAheadStep Within(long bytes) => new(Math.Min(From, bytes), Math.Min(To, bytes));
}

/// <summary>Decides how much to prefetch after each sequential read.</summary>
internal static class ReadAheadPolicy
{
    /// <summary>Refills the read-ahead window once less than half of it remains.</summary>
    public static ReadAheadStep Decide(long ahead, long bytes)
    {
        long left = Math.Max(ahead - bytes, 0);
        return new ReadAheadStep(left, left < PackReadAhead.ReadAheadBytes / 2 ? PackReadAhead.ReadAheadBytes : left);
    }
}
