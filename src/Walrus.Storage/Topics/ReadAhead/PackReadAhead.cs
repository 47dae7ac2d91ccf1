using Walrus.Storage.Format;

namespace Walrus.Storage.Topics.ReadAhead;

/// <summary>
/// Finds readers that go through packs in order, and has the kernel read on before they ask: packs are written past the page cache, so their
/// first reader meets a cold file. What is in the page cache already costs one short system call for each half of a window. Remembers
/// <see cref="Limits.ReadAheadStreams"/> readers, whatever the number of partitions. Thread-safe.
/// </summary>
/// <param name="isWanted">
/// False where the kernel reads far enough by itself, which brings in larger pages. The kernel cannot follow a run that is interleaved with others, so such a
/// run is read ahead in any case.
/// </param>
internal sealed class PackReadAhead(bool isWanted)
{
    private const int Ways = 4;

    private readonly Lock _gate = new();
    private readonly Stream[] _streams = new Stream[Limits.ReadAheadStreams];
    private long _clock;

    /// <summary>A reader has read <paramref name="run"/> from byte <paramref name="from"/> to <paramref name="to"/> of the file.</summary>
    /// <param name="run">Where.</param>
    /// <param name="from">Where the first record began.</param>
    /// <param name="to">Where the next record begins; the run's end after the last.</param>
    /// <param name="following">The partition's next run in a pack, needed when the end of this one is near.</param>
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
            Span<Stream> set = _streams.AsSpan((int)(run.Run.Partition.Value % (Limits.ReadAheadStreams / Ways)) * Ways, Ways);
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

    /// <summary>The reader's place in the set, or the one that was not used for longest.</summary>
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

    /// <summary>
    /// One reader: where it will go on, how much beyond was asked for, and when it was seen. Keyed by pack id, so that a removed pack and its table are not
    /// kept in memory.
    /// </summary>
    private readonly record struct Stream(PackId Pack, long Next, long AheadBytes, long Used)
    {
        public bool IsAt(PackedRun run, long from) => Pack == run.Pack.Id && Next == from;
    }
}

/// <summary>
/// What to ask the kernel for: bytes <paramref name="From"/> to <paramref name="To"/> beyond the reader's place; nothing when they are equal.
/// </summary>
internal readonly record struct ReadAheadStep(long From, long To)
{
    /// <summary>The step as far as the runs at hand reach. What lies beyond is left to a later step, so short runs are read ahead, too.</summary>
    public ReadAheadStep Within(long bytes) => new(Math.Min(From, bytes), Math.Min(To, bytes));
}

/// <summary>How much of what a sequential reader will want next to ask for after each read. Pure.</summary>
internal static class ReadAheadPolicy
{
    /// <summary>
    /// A reader went on by <paramref name="bytes"/>; before, <paramref name="ahead"/> bytes beyond its place had been asked for. Half a window is
    /// always under way while the reader works on the other half.
    /// </summary>
    public static ReadAheadStep Decide(long ahead, long bytes)
    {
        long left = Math.Max(ahead - bytes, 0);
        return new ReadAheadStep(left, left < Limits.ReadAheadBytes / 2 ? Limits.ReadAheadBytes : left);
    }
}
