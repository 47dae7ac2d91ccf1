namespace Walrus.Security;

/// <summary>
/// Holds a user to so many bytes a second on average: what comes too early is taken, and has to be waited for afterwards. A second's worth may come at once.
/// Pure: time is passed in. Its owner guards it.
/// </summary>
public sealed class RateBound
{
    private TimeSpan _free;

    /// <summary>Counts <paramref name="bytes"/> that have come at <paramref name="now"/>; returns how long nothing more is to be taken.</summary>
    /// <param name="bytes">How many.</param>
    /// <param name="bytesPerSecond">The bound that holds now.</param>
    /// <param name="now">Any clock that only goes forward.</param>
    public TimeSpan Take(long bytes, long bytesPerSecond, TimeSpan now)
    {
        // All that was taken is done with at this moment; what was not used for more than a second is gone.
        TimeSpan earliest = now - TimeSpan.FromSeconds(1);
        _free = (_free < earliest ? earliest : _free) + TimeSpan.FromSeconds((double)bytes / bytesPerSecond);
        return _free > now ? _free - now : TimeSpan.Zero;
    }
}
