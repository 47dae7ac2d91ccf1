namespace Walrus.Cluster;

/// <summary>A FIFO byte rate limiter. Thread-safe.</summary>
internal sealed class RepairThrottle(long bytesPerSecond, TimeProvider time)
{
    private readonly Lock _gate = new();
    private readonly long _start = time.GetTimestamp();
    private TimeSpan _free;

    /// <summary>Reserves bandwidth and returns the delay before the bytes may be transferred.</summary>
    public TimeSpan Take(long bytes)
    {
        TimeSpan now = time.GetElapsedTime(_start);
        lock (_gate)
        {
            TimeSpan begin = _free > now ? _free : now;
            _free = begin + TimeSpan.FromSeconds((double)bytes / bytesPerSecond);
            return begin - now;
        }
    }

    /// <summary>Reserves bandwidth and waits for it. Cancellation does not refund the reservation.</summary>
    public Task WaitAsync(long bytes, CancellationToken cancellationToken)
    {
        TimeSpan pause = Take(bytes);
        return pause > TimeSpan.Zero ? Task.Delay(pause, time, cancellationToken) : Task.CompletedTask;
    }
}
