namespace Walrus.Security;

/// <summary>
/// A byte-rate limiter that allows a burst of one second. Excess bytes are accepted and delay later requests. Not thread-safe.
/// </summary>
public sealed class ByteRateQuota
{
    private TimeSpan _free;

    /// <summary>Records bytes at the monotonic time <paramref name="now"/>, and returns how long the next request must wait.</summary>
    public TimeSpan Take(long bytes, long bytesPerSecond, TimeSpan now)
    {
        // _free is the time at which all recorded bytes would have been transferred at the allowed rate. Keeping it at most one second in
        // the past limits the burst after an idle period.
        TimeSpan earliest = now - TimeSpan.FromSeconds(1);
        _free = (_free < earliest ? earliest : _free) + TimeSpan.FromSeconds((double)bytes / bytesPerSecond);
        return _free > now ? _free - now : TimeSpan.Zero;
    }
}
