namespace Walrus.Consensus;

/// <summary>
/// A run-length encoded, in-memory index of the log's terms. Conflict search skips whole terms without reading entries (Raft paper, section
/// 5.3).
/// </summary>
internal sealed class TermRuns
{
    private static readonly Comparer<LogPosition> ByIndex =
        Comparer<LogPosition>.Create(static (left, right) => left.Index.CompareTo(right.Index));

    private readonly List<LogPosition> _runs = []; // The first position of each term, starting with the compaction point.
    private LogIndex _last;

    public TermRuns(LogPosition start) => Reset(start);

    /// <summary>The position before the first entry.</summary>
    public LogPosition Base => _runs[0];

    /// <summary>The last entry's position, or <see cref="Base"/>.</summary>
    public LogPosition Last => new(_last, _runs[^1].Term);

    public void Reset(LogPosition start)
    {
        _runs.Clear();
        _runs.Add(start);
        _last = start.Index;
    }

    public void Add(LogPosition entry)
    {
        Invariant.Holds(entry.Index == _last.Next, "Raft entries must be appended without gaps");
        Invariant.Holds(entry.Term >= _runs[^1].Term, "terms in the Raft log must never decrease");
        if (entry.Term != _runs[^1].Term)
        {
            _runs.Add(entry);
        }

        _last = entry.Index;
    }

    /// <summary>
    /// Gets the term at <paramref name="index"/>. Returns false if the index is before <see cref="Base"/> or after <see cref="Last"/>.
    /// </summary>
    public bool TryGet(LogIndex index, out Term term)
    {
        bool isKnown = index >= Base.Index && index <= _last;
        term = isKnown ? _runs[RunOf(index)].Term : Term.Zero;
        return isKnown;
    }

    /// <summary>Removes the terms at or after <paramref name="first"/>, which must be greater than <see cref="Base"/>.</summary>
    public void Truncate(LogIndex first)
    {
        Invariant.Holds(first > Base.Index, "compacted Raft entries must never be truncated");
        _runs.RemoveAll(run => run.Index >= first);
        _last = first.Previous;
    }

    /// <summary>Forgets the terms before <paramref name="through"/>, which becomes the new <see cref="Base"/>.</summary>
    public void Compact(LogIndex through)
    {
        _runs.RemoveRange(0, RunOf(through));
        _runs[0] = _runs[0] with { Index = through };
    }

    /// <summary>
    /// Returns the last position at or before <paramref name="index"/> whose term is at most <paramref name="term"/>, or
    /// <see cref="LogPosition.Zero"/> if that position was compacted. If another node's log has <paramref name="term"/> at
    /// <paramref name="index"/>, no entry between the result and that index can match the other log.
    /// </summary>
    public LogPosition LastAtMost(LogIndex index, Term term)
    {
        LogIndex at = LogIndex.Min(index, _last);
        if (at < Base.Index)
        {
            return LogPosition.Zero;
        }

        for (int run = RunOf(at); run >= 0; run--)
        {
            if (_runs[run].Term <= term)
            {
                return new LogPosition(at, _runs[run].Term);
            }

            at = _runs[run].Index.Previous;
        }

        return LogPosition.Zero;
    }

    private int RunOf(LogIndex index)
    {
        int found = _runs.BinarySearch(new LogPosition(index, Term.Zero), ByIndex);
        return found >= 0 ? found : Math.Max(0, ~found - 1);
    }
}
