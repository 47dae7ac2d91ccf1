namespace Walrus.Storage.Packs;

/// <summary>A token bucket with a burst of one second. Starts full. Not thread-safe.</summary>
internal sealed class RateLimiter(long bytesPerSecond)
{
    private static readonly TimeSpan RestMin = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan RestMax = TimeSpan.FromSeconds(1);
    private double _debtBytes = -bytesPerSecond;
    private TimeSpan _seen;

    /// <summary>
    /// Charges <paramref name="bytes"/> and returns a delay of at most one second. After waiting, call again with 0 until the delay is
    /// zero.
    /// </summary>
    public TimeSpan Take(long bytes, TimeSpan now)
    {
        double passed = Math.Max((now - _seen).TotalSeconds, 0);
        _seen = now;
        _debtBytes = Math.Max(_debtBytes - (passed * bytesPerSecond), -(double)bytesPerSecond) + bytes;
        if (_debtBytes <= 0)
        {
            return TimeSpan.Zero;
        }

        double seconds = _debtBytes / bytesPerSecond;
        return seconds >= RestMax.TotalSeconds ? RestMax : TimeSpan.FromTicks(Math.Max(TimeSpan.FromSeconds(seconds).Ticks, RestMin.Ticks));
    }
}
