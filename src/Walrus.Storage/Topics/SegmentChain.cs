namespace Walrus.Storage.Topics;

/// <summary>A partition's segments: the sealed ones, whose ends never change, and the open one behind them. Changed under the committer's role.</summary>
internal sealed class SegmentChain(SegmentNumber first, Offset firstBase)
{
    private volatile IReadOnlyList<SegmentSpan> _segments = [new SegmentSpan(first, firstBase, null)];

    /// <summary>All segments in order, the open one last. A snapshot.</summary>
    public IReadOnlyList<SegmentSpan> Segments => _segments;

    public SegmentSpan Open => Segments[^1];

    /// <summary>Seals the open segment at <paramref name="end"/> (exclusive) and opens the next.</summary>
    public void Seal(Offset end)
    {
        SegmentSpan open = Open;
        Invariant.Holds(end >= open.Base, "a segment is sealed at or past its base");
        _segments = [.. _segments.SkipLast(1), open with { SealedEnd = end }, new SegmentSpan(open.Number.Next, end, null)];
    }

    /// <summary>Drops the sealed segments that have no entry at <paramref name="start"/> or later; says how many.</summary>
    public int TrimTo(Offset start)
    {
        int dropped = _segments.TakeWhile(segment => segment.SealedEnd <= start).Count();
        _segments = [.. _segments.Skip(dropped)];
        return dropped;
    }
}
