namespace Walrus.Peers;

/// <summary>
/// Requests without an answer, by correlation and with deadlines. Pure: timestamps come from outside. Its owner guards it.
/// </summary>
internal sealed class RequestTable<T>(int inFlightMax)
{
    private readonly Dictionary<ulong, (T Item, long Deadline)> _open = [];
    private ulong _issued;

    /// <summary>Requests without an answer.</summary>
    public int Count => _open.Count;

    /// <summary>Whether there is room for one more.</summary>
    public bool HasRoom => _open.Count < inFlightMax;

    /// <summary>The correlation that the next request gets.</summary>
    public ulong Next => _issued + 1;

    /// <summary>True for correlations that were given out: an answer to any other is the other side's mistake.</summary>
    public bool WasIssued(ulong correlation) => correlation > 0 && correlation <= _issued;

    /// <summary>Gives the correlation <see cref="Next"/> to a request. <paramref name="deadline"/> is a timestamp.</summary>
    public ulong Add(T item, long deadline)
    {
        ulong correlation = ++_issued;
        _open.Add(correlation, (item, deadline));
        return correlation;
    }

    /// <summary>Takes a request out: it was answered or given up. Null when that has happened before.</summary>
    public T? Take(ulong correlation) => _open.Remove(correlation, out (T Item, long Deadline) entry) ? entry.Item : default;

    /// <summary>
    /// Takes out what is due at <paramref name="now"/>; null, the usual case, when nothing is. <paramref name="next"/>: the first deadline of those that stay.
    /// </summary>
    public List<(ulong Correlation, T Item)>? TakeExpired(long now, out long next)
    {
        next = long.MaxValue;
        List<(ulong Correlation, T Item)>? expired = null;
        foreach ((ulong correlation, (T item, long deadline)) in _open)
        {
            if (deadline <= now)
            {
                (expired ??= []).Add((correlation, item));
            }
            else
            {
                next = Math.Min(next, deadline);
            }
        }

        expired?.ForEach(entry => _open.Remove(entry.Correlation));
        return expired;
    }
}
