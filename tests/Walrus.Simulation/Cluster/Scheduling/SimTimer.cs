namespace Walrus.Simulation.Cluster;

/// <summary>
/// A timer whose callback runs on an actor's scheduler. As with a system timer, it fires only once if it is due again before its callback
/// has run.
/// </summary>
internal sealed class SimTimer(SimLoop loop, SimScheduler owner, TimerCallback callback, object? state) : ITimer
{
    private static readonly Action<object?> Callback = static timer => ((SimTimer)timer!).Run();

    private TimeSpan _period = Timeout.InfiniteTimeSpan;
    private bool _isArmed;
    private bool _isQueued;
    private bool _isDisposed;

    internal long Due { get; set; }

    internal long Order { get; set; }

    /// <inheritdoc/>
    public bool Change(TimeSpan dueTime, TimeSpan period)
    {
        if (_isDisposed)
        {
            return false;
        }

        _period = period <= TimeSpan.Zero ? Timeout.InfiniteTimeSpan : period;
        _isArmed = dueTime != Timeout.InfiniteTimeSpan;
        if (_isArmed)
        {
            loop.Arm(this, dueTime);
        }

        return true;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _isDisposed = true;
        _isArmed = false;
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync()
    {
        Dispose();
        return ValueTask.CompletedTask;
    }

    /// <summary>Whether this queue entry belongs to the timer's latest schedule.</summary>
    internal bool IsArmedAs((long Due, long Order) at) => Due == at.Due && Order == at.Order && _isArmed && !owner.IsEnded;

    internal void Fire()
    {
        _isArmed = _period != Timeout.InfiniteTimeSpan;
        if (_isArmed)
        {
            loop.Arm(this, _period);
        }

        if (!_isQueued)
        {
            _isQueued = true;
            owner.Post(Callback, this);
        }
    }

    private void Run()
    {
        _isQueued = false;
        if (!_isDisposed)
        {
            callback(state);
        }
    }
}
