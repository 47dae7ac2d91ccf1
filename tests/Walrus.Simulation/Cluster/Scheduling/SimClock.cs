namespace Walrus.Simulation.Cluster;

/// <summary>
/// An actor's clocks: the simulation's monotonic clock, and a wall clock that faults can change. Its timers run on the actor's scheduler.
/// </summary>
internal sealed class SimClock(SimLoop loop, SimScheduler owner) : TimeProvider
{
    private static readonly DateTimeOffset Beginning = new(2025, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private TimeSpan _ahead;
    private DateTimeOffset? _stands;

    /// <inheritdoc/>
    public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.Utc;

    /// <inheritdoc/>
    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    /// <summary>Offsets the wall clock from the correct time. A negative offset puts it behind.</summary>
    public void Set(TimeSpan ahead)
    {
        _ahead = ahead;
        _stands = null;
    }

    /// <summary>Stops the wall clock.</summary>
    public void Stop() => _stands = GetUtcNow();

    /// <inheritdoc/>
    public override DateTimeOffset GetUtcNow() => _stands ?? (Beginning + TimeSpan.FromTicks(loop.Now) + _ahead);

    /// <inheritdoc/>
    public override long GetTimestamp() => loop.Now;

    /// <inheritdoc/>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        SimTimer timer = new(loop, owner, callback, state);
        _ = timer.Change(dueTime, period);
        return timer;
    }
}
