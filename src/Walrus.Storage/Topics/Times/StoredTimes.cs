using Walrus.Storage.Format;

namespace Walrus.Storage.Topics.Times;

/// <summary>
/// An immutable map from offset ranges to append times, with coarser resolution for older data. Entries before the first range have no
/// recorded time.
/// </summary>
internal sealed class StoredTimes
{
    private readonly StoredSpan[] _spans;

    private StoredTimes(StoredSpan[] spans) => _spans = spans;

    public static StoredTimes None { get; } = new([]);

    public IReadOnlyList<StoredSpan> Spans => _spans;

    public static StoredTimes Of(IEnumerable<StoredSpan> spans) => new([.. spans]);

    /// <summary>
    /// Adds a range that starts at <paramref name="from"/> and <paramref name="time"/>, and merges older ranges of similar age.
    /// </summary>
    public StoredTimes With(Offset from, long time)
    {
        var spans = new List<StoredSpan>(_spans.Length + 1);
        foreach (StoredSpan span in CutTo(from)._spans)
        {
            if (spans.Count > 0 && (span.Last - spans[^1].Begin) * Limits.StoredTimeShare <= time - span.Last)
            {
                spans[^1] = spans[^1] with { Last = Math.Max(span.Last, spans[^1].Last) };
            }
            else
            {
                spans.Add(span);
            }
        }

        spans.Add(new StoredSpan(from, time, time));
        return new StoredTimes([.. spans]).Within(Limits.StoredSpansMax);
    }

    /// <summary>Removes the ranges that end at or before <paramref name="start"/>.</summary>
    public StoredTimes From(Offset start)
    {
        int gone = 0;
        while (gone + 1 < _spans.Length && _spans[gone + 1].From <= start)
        {
            gone++;
        }

        return gone == 0 ? this : new StoredTimes(_spans[gone..]);
    }

    /// <summary>Removes the ranges that start at or after <paramref name="end"/>.</summary>
    public StoredTimes CutTo(Offset end)
    {
        int kept = Array.FindLastIndex(_spans, span => span.From < end) + 1;
        return kept == _spans.Length ? this : new StoredTimes(_spans[..kept]);
    }

    /// <summary>Clamps all times to <paramref name="now"/> after the store clock was set back.</summary>
    public StoredTimes NotAfter(long now) => Array.TrueForAll(_spans, span => span.Last <= now)
        ? this
        : new StoredTimes([.. _spans.Select(span => span with { Begin = Math.Min(span.Begin, now), Last = Math.Min(span.Last, now) })]);

    /// <summary>
    /// Merges adjacent ranges until at most <paramref name="max"/> remain. Entries may then appear newer, but never older.
    /// </summary>
    public StoredTimes Within(int max)
    {
        StoredSpan[] spans = _spans;
        while (spans.Length > Math.Max(max, 1))
        {
            spans = [.. spans.Chunk(2).Select(static pair => pair[0] with { Last = Math.Max(pair[0].Last, pair[^1].Last) })];
        }

        return ReferenceEquals(spans, _spans) ? this : new StoredTimes(spans);
    }

    /// <summary>Returns the first recorded offset that may have been appended after <paramref name="time"/>, or null.</summary>
    public Offset? FirstAfter(long time)
    {
        int index = Array.FindIndex(_spans, span => span.End > time);
        return index < 0 ? null : _spans[index].From;
    }
}
