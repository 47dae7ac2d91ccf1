namespace Walrus.Testing;

/// <summary>
/// A clock that moves only when a test advances it. Timers fire inside <see cref="Advance"/>, on its thread, each at exactly its due time.
/// Timers with equal due times fire in the order in which they were armed.
/// </summary>
public sealed class ManualTime : TimeProvider
{
    private readonly Lock _gate = new();
    private readonly List<ManualTimer> _armed = [];
    private readonly List<(int Count, TaskCompletionSource Reached)> _waiters = [];
    private DateTimeOffset _now;
    private TimeSpan _elapsed;

    /// <summary>Starts at <paramref name="start"/>, by default on 1 January 2025 UTC.</summary>
    public ManualTime(DateTimeOffset? start = null) => _now = start ?? new DateTimeOffset(2025, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <inheritdoc/>
    public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.Utc;

    /// <inheritdoc/>
    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    /// <summary>The number of armed timers.</summary>
    public int ArmedTimers
    {
        get
        {
            lock (_gate)
            {
                return _armed.Count;
            }
        }
    }

    /// <summary>How long until the next timer fires; null when none is armed.</summary>
    public TimeSpan? UntilNext
    {
        get
        {
            lock (_gate)
            {
                return _armed.Count == 0 ? null : TimeSpan.FromTicks(Math.Max(0, (_armed.Min(timer => timer.Due) - _elapsed).Ticks));
            }
        }
    }

    /// <summary>Whether a timer fires in exactly <paramref name="time"/>. That identifies one waiter among several timers.</summary>
    public bool IsArmedFor(TimeSpan time)
    {
        lock (_gate)
        {
            return _armed.Exists(timer => timer.Due == _elapsed + time);
        }
    }

    /// <inheritdoc/>
    public override DateTimeOffset GetUtcNow()
    {
        lock (_gate)
        {
            return _now;
        }
    }

    /// <inheritdoc/>
    public override long GetTimestamp()
    {
        lock (_gate)
        {
            return _elapsed.Ticks;
        }
    }

    /// <inheritdoc/>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        ManualTimer timer = new(this, callback, state);
        timer.Change(dueTime, period);
        return timer;
    }

    /// <summary>Advances the time and fires the timers that become due, including those that a callback arms meanwhile.</summary>
    public void Advance(TimeSpan by)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(by, TimeSpan.Zero);
        TimeSpan target;
        lock (_gate)
        {
            target = _elapsed + by;
        }

        while (TakeDue(target) is { } timer)
        {
            timer.Fire(); // Outside the lock: callbacks arm timers and read the clock.
        }
    }

    /// <summary>Advances to the next timer, and fires all that are due then. Returns false if none is armed.</summary>
    public bool TryAdvanceToNext()
    {
        if (UntilNext is not { } due)
        {
            return false;
        }

        Advance(due);
        return true;
    }

    /// <summary>Advances the time as if the process were suspended. The timers that became due fire late, at the end.</summary>
    public void Stall(TimeSpan by)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(by, TimeSpan.Zero);
        lock (_gate)
        {
            MoveTo(_elapsed + by);
        }

        Advance(TimeSpan.Zero);
    }

    /// <summary>Moves only the wall clock, as an administrator or NTP may. Elapsed time and timers are unaffected.</summary>
    public void JumpWallClock(TimeSpan by)
    {
        lock (_gate)
        {
            _now += by;
        }
    }

    /// <summary>
    /// Completes when at least <paramref name="count"/> timers are armed, which shows that a background loop is waiting again.
    /// </summary>
    public Task WaitForArmedAsync(int count)
    {
        lock (_gate)
        {
            if (_armed.Count >= count)
            {
                return Task.CompletedTask;
            }

            TaskCompletionSource reached = new(TaskCreationOptions.RunContinuationsAsynchronously);
            _waiters.Add((count, reached));
            return reached.Task;
        }
    }

    internal void Arm(ManualTimer timer, TimeSpan dueTime)
    {
        lock (_gate)
        {
            _armed.Remove(timer);
            if (timer.IsDisposed)
            {
                return; // Another thread has disposed it since the caller's check.
            }

            timer.Due = _elapsed + dueTime;
            _armed.Add(timer);
            foreach ((int count, TaskCompletionSource reached) in _waiters)
            {
                if (_armed.Count >= count)
                {
                    reached.TrySetResult();
                }
            }

            _waiters.RemoveAll(waiter => waiter.Reached.Task.IsCompleted);
        }
    }

    internal void Disarm(ManualTimer timer)
    {
        lock (_gate)
        {
            _armed.Remove(timer);
        }
    }

    /// <summary>
    /// Advances to the next timer that is due by <paramref name="target"/>, and returns it. Without one, advances to the target and returns
    /// null.
    /// </summary>
    private ManualTimer? TakeDue(TimeSpan target)
    {
        lock (_gate)
        {
            ManualTimer? next = null;
            foreach (ManualTimer timer in _armed)
            {
                // The list is in the order of arming, so the first of equal due times stays.
                if (timer.Due <= target && (next is null || timer.Due < next.Due))
                {
                    next = timer;
                }
            }

            MoveTo(next is null ? target : next.Due);
            if (next is not null)
            {
                _armed.Remove(next);
            }

            return next;
        }
    }

    private void MoveTo(TimeSpan elapsed)
    {
        if (elapsed > _elapsed)
        {
            _now += elapsed - _elapsed;
            _elapsed = elapsed;
        }
    }
}
