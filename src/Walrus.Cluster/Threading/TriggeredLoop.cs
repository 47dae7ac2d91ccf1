using System.Threading.Channels;

namespace Walrus.Cluster;

/// <summary>A loop that runs periodically and on demand. Triggers during an iteration coalesce into one.</summary>
internal sealed class TriggeredLoop(TimeSpan interval, TimeProvider time)
{
    /// <summary>Minimum interval between failover scans of all partitions.</summary>
    public static readonly TimeSpan FailoverLookPause = TimeSpan.FromMilliseconds(20);

    private readonly Channel<bool> _triggers =
        Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite, SingleReader = true });

    /// <summary>The maximum time between iterations. An iteration may change it.</summary>
    public TimeSpan Interval { get; set; } = interval;

    /// <summary>Requests an iteration. Thread-safe and non-blocking.</summary>
    public void Trigger() => _triggers.Writer.TryWrite(true);

    /// <summary>Calls <paramref name="iteration"/> repeatedly, at least <paramref name="pause"/> apart, until cancelled.</summary>
    public async Task RunAsync(Func<CancellationToken, ValueTask> iteration, TimeSpan pause, CancellationToken cancellationToken)
    {
        TimeSpan armed = Interval;
        using ITimer timer = time.CreateTimer(_ => Trigger(), null, armed, armed);
        Trigger();
        long? looked = null;
        while (true)
        {
            await _triggers.Reader.ReadAsync(cancellationToken);
            if (looked is { } last && pause - time.GetElapsedTime(last) is var early && early > TimeSpan.Zero)
            {
                await Task.Delay(early, time, cancellationToken);
            }

            await iteration(cancellationToken);
            looked = time.GetTimestamp();
            if (Interval != armed)
            {
                armed = Interval;
                timer.Change(armed, armed);
            }
        }
    }
}
