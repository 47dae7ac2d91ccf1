namespace Walrus.Peers;

/// <summary>Pending outbound requests and their deadlines, by correlation ID. Not thread-safe.</summary>
internal sealed class RequestTable<T>(int inFlightMax)
{
    private readonly Dictionary<ulong, (T Item, long Deadline)> _open = [];
    private ulong _issued;

    public int Count => _open.Count;

    public bool HasRoom => _open.Count < inFlightMax;

    public ulong Next => _issued + 1;

    /// <summary>True if this correlation ID was ever assigned.</summary>
    public bool WasIssued(ulong correlation) => correlation > 0 && correlation <= _issued;

    /// <summary>
    /// Adds a request and returns its correlation ID. <paramref name="deadline"/> is a <see cref="TimeProvider"/> timestamp.
    /// </summary>
    public ulong Add(T item, long deadline)
    {
        ulong correlation = ++_issued;
        _open.Add(correlation, (item, deadline));
        return correlation;
    }

    /// <summary>Removes a request. Returns null if it has already completed.</summary>
    public T? Take(ulong correlation) => _open.Remove(correlation, out (T Item, long Deadline) entry) ? entry.Item : default;

    /// <summary>
    /// Removes the expired requests, or returns null if there are none. <paramref name="next"/> is the earliest remaining deadline.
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
