namespace Walrus.Cli.Topics;

/// <summary>
/// Finds the end of an open segment by exponential, then binary search. The caller fetches the record at <see cref="Probe"/> and calls
/// <see cref="Found"/> until <see cref="IsDone"/>. If the segment grows, the result is its end at some moment during the search.
/// </summary>
internal sealed class SegmentEndSearch
{
    private long _low;
    private long? _high;

    /// <summary>Starts from a known minimum entry count.</summary>
    public SegmentEndSearch(long atLeast = 0)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(atLeast);
        _low = atLeast;
    }

    /// <summary>The index to fetch next.</summary>
    public long Probe => _high is { } high ? _low + ((high - _low) / 2) : Math.Max(_low, (2 * _low) - 1);

    /// <summary>True once <see cref="End"/> is known.</summary>
    public bool IsDone => _high is { } high && high == _low;

    /// <summary>The index after the last entry.</summary>
    public long End => _low;

    /// <summary>Narrows the search, given whether a record exists at index <see cref="Probe"/>.</summary>
    public void Found(bool exists)
    {
        var probe = Probe;
        if (exists)
        {
            _low = probe + 1;
        }
        else
        {
            _high = probe;
        }
    }
}
