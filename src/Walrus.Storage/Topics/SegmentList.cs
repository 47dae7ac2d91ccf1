namespace Walrus.Storage.Topics;

/// <summary>A partition's sealed segments, followed by its open segment. Updates require the journal write lock.</summary>
internal sealed class SegmentList(SegmentNumber first, Offset firstBase)
{
    private volatile IReadOnlyList<SegmentSpan> _segments = [new SegmentSpan(first, firstBase, null)];

    /// <summary>All segments in order, the open one last. A snapshot.</summary>
    public IReadOnlyList<SegmentSpan> Segments => _segments;

    public SegmentSpan Open => Segments[^1];

    /// <summary>Seals the open segment at <paramref name="end"/> (exclusive) and opens the next.</summary>
    public void Seal(Offset end)
    {
        SegmentSpan open = Open;
        Invariant.Holds(end >= open.Base, "a sealed segment's end offset must not be before its base offset");
        _segments = [.. _segments.SkipLast(1), open with { SealedEnd = end }, new SegmentSpan(open.Number.Next, end, null)];
    }

    /// <summary>Removes sealed segments that end at or before <paramref name="start"/> and returns their count.</summary>
    public int TrimTo(Offset start)
    {
        int dropped = _segments.TakeWhile(segment => segment.SealedEnd <= start).Count();
        _segments = [.. _segments.Skip(dropped)];
        return dropped;
    }
}
