using Walrus.Storage.Format;

namespace Walrus.Storage.Topics.Times;

/// <summary>
/// When a partition's entries were stored: few spans, finer the younger they are. Entries before the first span have no recorded time; they existed when that
/// span began. Immutable.
/// </summary>
internal sealed class StoredTimes
{
    private readonly StoredSpan[] _spans;

    private StoredTimes(StoredSpan[] spans) => _spans = spans;

    /// <summary>Nothing is known.</summary>
    public static StoredTimes None { get; } = new([]);

    public IReadOnlyList<StoredSpan> Spans => _spans;

    /// <summary>Puts together what a checkpoint said.</summary>
    public static StoredTimes Of(IEnumerable<StoredSpan> spans) => new([.. spans]);

    /// <summary>
    /// Entries from <paramref name="from"/> on are stored from <paramref name="time"/> on. Those of before that are about as old as one another are told apart
    /// no more.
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

    /// <summary>Without what says nothing of entries from <paramref name="start"/> on.</summary>
    public StoredTimes From(Offset start)
    {
        int gone = 0;
        while (gone + 1 < _spans.Length && _spans[gone + 1].From <= start)
        {
            gone++;
        }

        return gone == 0 ? this : new StoredTimes(_spans[gone..]);
    }

    /// <summary>Without what speaks of entries at and beyond <paramref name="end"/>.</summary>
    public StoredTimes CutTo(Offset end)
    {
        int kept = Array.FindLastIndex(_spans, span => span.From < end) + 1;
        return kept == _spans.Length ? this : new StoredTimes(_spans[..kept]);
    }

    /// <summary>The store's clock was set back: nothing was stored later than <paramref name="now"/>.</summary>
    public StoredTimes NotAfter(long now) => Array.TrueForAll(_spans, span => span.Last <= now)
        ? this
        : new StoredTimes([.. _spans.Select(span => span with { Begin = Math.Min(span.Begin, now), Last = Math.Min(span.Last, now) })]);

    /// <summary>At most so many spans: neighbours become one, which makes entries look younger than they are, never older.</summary>
    public StoredTimes Within(int max)
    {
        StoredSpan[] spans = _spans;
        while (spans.Length > Math.Max(max, 1))
        {
            spans = [.. spans.Chunk(2).Select(static pair => pair[0] with { Last = Math.Max(pair[0].Last, pair[^1].Last) })];
        }

        return ReferenceEquals(spans, _spans) ? this : new StoredTimes(spans);
    }

    /// <summary>
    /// From which offset on entries were stored after <paramref name="time"/>, or may have been; null when none was. Looks only at what is known.
    /// </summary>
    public Offset? FirstAfter(long time)
    {
        int index = Array.FindIndex(_spans, span => span.End > time);
        return index < 0 ? null : _spans[index].From;
    }
}
