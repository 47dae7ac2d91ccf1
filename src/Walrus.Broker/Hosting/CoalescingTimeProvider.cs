namespace Walrus.Broker.Hosting;

/// <summary>
/// Drives all periodic timers whose period is a multiple of <see cref="NodeBeat"/> from one underlying timer, to reduce an idle
/// node's thread wake-ups. A timer's first callback can be up to one tick early. Callbacks run sequentially and must be short.
/// </summary>
internal sealed class CoalescingTimeProvider : TimeProvider, IDisposable
{
    /// <summary>
    /// Period of the one timer that drives a node's periodic tasks. A task shares this timer if its interval is a multiple of the period.
    /// </summary>
    public static readonly TimeSpan NodeBeat = TimeSpan.FromMilliseconds(100);

    private readonly Lock _gate = new();
    private readonly TimeProvider _inner;
    private readonly ITimer _timer;
    private BeatTimer[] _timers = [];

    /// <summary>Starts the shared timer, which runs until disposal.</summary>
    public CoalescingTimeProvider(TimeProvider inner)
    {
        _inner = inner;
        _timer = inner.CreateTimer(static state => ((CoalescingTimeProvider)state!).Beat(), this, NodeBeat, NodeBeat);
    }

    /// <inheritdoc/>
    public override long TimestampFrequency => _inner.TimestampFrequency;

    /// <inheritdoc/>
    public override TimeZoneInfo LocalTimeZone => _inner.LocalTimeZone;

    /// <inheritdoc/>
    public override long GetTimestamp() => _inner.GetTimestamp();

    /// <inheritdoc/>
    public override DateTimeOffset GetUtcNow() => _inner.GetUtcNow();

    /// <inheritdoc/>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        IsShared(dueTime, period) ? new BeatTimer(this, callback, state, period) : _inner.CreateTimer(callback, state, dueTime, period);

    /// <summary>The number of coalesced timers.</summary>
    public int Shared => Volatile.Read(ref _timers).Length;

    /// <summary>Stops all coalesced timers.</summary>
    public void Dispose() => _timer.Dispose();

    private static bool IsShared(TimeSpan dueTime, TimeSpan period) =>
        dueTime == period && period > TimeSpan.Zero && period.Ticks % NodeBeat.Ticks == 0;

    private void Beat()
    {
        foreach (BeatTimer timer in Volatile.Read(ref _timers))
        {
            timer.Beat();
        }
    }

    private void Change(Func<BeatTimer[], BeatTimer[]> change)
    {
        lock (_gate)
        {
            Volatile.Write(ref _timers, change(_timers));
        }
    }

    /// <summary>A coalesced timer. It switches to a dedicated timer if it is changed to a period that cannot be coalesced.</summary>
    private sealed class BeatTimer : ITimer
    {
        private readonly Lock _gate = new();
        private readonly CoalescingTimeProvider _time;
        private readonly TimerCallback _callback;
        private readonly object? _state;
        private ITimer? _own;
        private bool _isDisposed;
        private int _every;
        private int _left;

        public BeatTimer(CoalescingTimeProvider time, TimerCallback callback, object? state, TimeSpan period)
        {
            _time = time;
            _callback = callback;
            _state = state;
            Join(period);
        }

        public void Beat()
        {
            if (Interlocked.Decrement(ref _left) <= 0)
            {
                Volatile.Write(ref _left, Volatile.Read(ref _every));
                _callback(_state);
            }
        }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            lock (_gate)
            {
                if (_isDisposed)
                {
                    return false;
                }

                Leave();
                if (IsShared(dueTime, period))
                {
                    Join(period);
                }
                else
                {
                    _own = _time._inner.CreateTimer(_callback, _state, dueTime, period);
                }

                return true;
            }
        }

        public void Dispose()
        {
            lock (_gate)
            {
                _isDisposed = true;
                Leave();
            }
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }

        private void Join(TimeSpan period)
        {
            _every = (int)(period.Ticks / NodeBeat.Ticks);
            _left = _every;
            _time.Change(timers => [.. timers, this]);
        }

        private void Leave()
        {
            _own?.Dispose();
            _own = null;
            _time.Change(timers => [.. timers.Where(timer => timer != this)]);
        }
    }
}
