namespace Walrus.Client;

/// <summary>
/// Sizes the prefetch window. It starts at one entry and doubles, limited by the options and by a byte budget based on the largest recent
/// entry. Not thread-safe.
/// </summary>
internal sealed class ReadAhead
{
    /// <summary>Maximum number of entries that a reader prefetches.</summary>
    public const int EntriesMax = 4_096;

    /// <summary>
    /// Target bytes that a reader prefetches. Divided by the size of the largest recent entry, it gives the number of FETCH requests in
    /// flight.
    /// </summary>
    public const int AheadBytes = 4 * 1024 * 1024;

    private readonly int _max;
    private int _window = 1;
    private long _largest = 1;

    /// <summary>Starts by prefetching one entry, and grows to at most <paramref name="max"/> entries.</summary>
    /// <param name="max">1 to <see cref="EntriesMax"/>.</param>
    public ReadAhead(int max)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(max, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(max, EntriesMax);
        _max = max;
    }

    /// <summary>The number of FETCH requests to keep in flight.</summary>
    public int Window => (int)Math.Clamp(AheadBytes / _largest, 1, _window);

    public void Hit(int payloadBytes)
    {
        // Let the recorded maximum entry size decay slowly, because a large entry is likely to be followed by similar ones.
        _largest = Math.Max(Math.Max(payloadBytes, _largest - (_largest / 16)), 1);
        _window = Math.Min(_window * 2, _max);
    }

    public void Miss() => _window = 1;
}
