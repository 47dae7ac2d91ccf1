using System.Threading.Channels;

namespace Walrus.Cluster;

/// <summary>Wakes a loop at an interval, and at once when something has changed. Triggers while it is awake count as one.</summary>
internal sealed class TriggeredLoop(TimeSpan interval, TimeProvider time)
{
    private readonly Channel<bool> _triggers = Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite, SingleReader = true });

    /// <summary>How long it sleeps at most. A look may change it, for the sleeps after itself.</summary>
    public TimeSpan Interval { get; set; } = interval;

    /// <summary>Something has changed: any thread, never waits.</summary>
    public void Trigger() => _triggers.Writer.TryWrite(true);

    /// <summary>
    /// Calls <paramref name="look"/> again and again, one at a time, with at least <paramref name="pause"/> between, until the token is cancelled.
    /// </summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async Task RunAsync(Func<CancellationToken, ValueTask> look, TimeSpan pause, CancellationToken cancellationToken)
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

            await look(cancellationToken);
            looked = time.GetTimestamp();
            if (Interval != armed)
            {
                armed = Interval;
                timer.Change(armed, armed);
            }
        }
    }
}
