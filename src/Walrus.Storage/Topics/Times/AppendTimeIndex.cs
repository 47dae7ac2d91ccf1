using Walrus.Storage.Format;

namespace Walrus.Storage.Topics.Times;

/// <summary>
/// An immutable map from offset ranges to append times, with coarser resolution for older data. Entries before the first range have no
/// recorded time.
/// </summary>
internal sealed class AppendTimeIndex
{
    /// <summary>The maximum number of offset ranges per partition for which an append time is stored for retention.</summary>
    public const int StoredSpansMax = 512;

    /// <summary>
    /// Retention stores an append time per offset range. To save space, two adjacent ranges are merged once their times differ by less than
    /// 1/n of their age.
    /// </summary>
    private const int StoredTimeShare = 16;

    private readonly AppendTimeRange[] _spans;

    private AppendTimeIndex(AppendTimeRange[] spans) => _spans = spans;

    public static AppendTimeIndex None { get; } = new([]);

    public IReadOnlyList<AppendTimeRange> Spans => _spans;

    public static AppendTimeIndex Of(IEnumerable<AppendTimeRange> spans) => new([.. spans]);

    /// <summary>
    /// Returns a copy of this index in which the entries from offset <paramref name="from"/> on were appended at <paramref name="time"/>.
    /// Merges older ranges of similar age.
    /// </summary>
    /// <remarks>
    /// For entries copied from another log (<paramref name="copiedAge"/> is set), only the latest append time is known, so their time span
    /// is assumed to be as long as possible. Otherwise each compaction pass, which copies the log, would merge the oldest range into the
    /// next newer one, and the oldest entries would never expire.
    /// </remarks>
    public AppendTimeIndex With(Offset from, long time, long? copiedAge = null)
    {
        var spans = new List<AppendTimeRange>(_spans.Length + 1);
        foreach (AppendTimeRange span in CutTo(from)._spans)
        {
            if (spans.Count > 0 && (span.Last - spans[^1].Begin) * StoredTimeShare <= time - span.Last)
            {
                spans[^1] = spans[^1] with { Last = Math.Max(span.Last, spans[^1].Last) };
            }
            else
            {
                spans.Add(span);
            }
        }

        long begin = copiedAge is not { } age ? time : spans is [.., var previous] ? Math.Min(previous.Last, time) : time - age;
        spans.Add(new AppendTimeRange(from, begin, time));
        return new AppendTimeIndex([.. spans]).Within(StoredSpansMax);
    }

    /// <summary>Removes the ranges that end at or before <paramref name="start"/>.</summary>
    public AppendTimeIndex From(Offset start)
    {
        int gone = 0;
        while (gone + 1 < _spans.Length && _spans[gone + 1].From <= start)
        {
            gone++;
        }

        return gone == 0 ? this : new AppendTimeIndex(_spans[gone..]);
    }

    /// <summary>Removes the ranges that start at or after <paramref name="end"/>.</summary>
    public AppendTimeIndex CutTo(Offset end)
    {
        int kept = Array.FindLastIndex(_spans, span => span.From < end) + 1;
        return kept == _spans.Length ? this : new AppendTimeIndex(_spans[..kept]);
    }

    /// <summary>Clamps all times to <paramref name="now"/> after the store clock was set back.</summary>
    public AppendTimeIndex NotAfter(long now) => Array.TrueForAll(_spans, span => span.Last <= now)
        ? this
        : new AppendTimeIndex([.. _spans.Select(span => span with { Begin = Math.Min(span.Begin, now), Last = Math.Min(span.Last, now) })]);

    /// <summary>
    /// Merges adjacent ranges until at most <paramref name="max"/> remain. Entries may then appear newer, but never older.
    /// </summary>
    public AppendTimeIndex Within(int max)
    {
        AppendTimeRange[] spans = _spans;
        while (spans.Length > Math.Max(max, 1))
        {
            spans = [.. spans.Chunk(2).Select(static pair => pair[0] with { Last = Math.Max(pair[0].Last, pair[^1].Last) })];
        }

        return ReferenceEquals(spans, _spans) ? this : new AppendTimeIndex(spans);
    }

    /// <summary>Returns the first recorded offset that may have been appended after <paramref name="time"/>, or null.</summary>
    public Offset? FirstAfter(long time)
    {
        int index = Array.FindIndex(_spans, span => span.End > time);
        return index < 0 ? null : _spans[index].From;
    }
}
