namespace Walrus.Broker.Hosting;

/// <summary>
/// Another clock, with one timer behind all that repeat at a multiple of <see cref="Limits.NodeBeat"/>. What a node costs that has nothing to do is the waking
/// of threads, and each timer of its own wakes two or three whenever it fires. The first firing comes up to a beat early. Callbacks run one after the other and
/// must be as quick as those of any timer; one that is not delays the others of its beat, not the next beat.
/// </summary>
internal sealed class CoalescingTimeProvider : TimeProvider, IDisposable
{
    private readonly Lock _gate = new();
    private readonly TimeProvider _inner;
    private readonly ITimer _timer;
    private BeatTimer[] _timers = [];

    /// <summary>Beats until it is disposed; <paramref name="inner"/> says what time it is.</summary>
    public CoalescingTimeProvider(TimeProvider inner)
    {
        _inner = inner;
        _timer = inner.CreateTimer(static state => ((CoalescingTimeProvider)state!).Beat(), this, Limits.NodeBeat, Limits.NodeBeat);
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

    /// <summary>Timers that share the beat now.</summary>
    public int Shared => Volatile.Read(ref _timers).Length;

    /// <summary>Shared timers fire no more.</summary>
    public void Dispose() => _timer.Dispose();

    private static bool IsShared(TimeSpan dueTime, TimeSpan period) =>
        dueTime == period && period > TimeSpan.Zero && period.Ticks % Limits.NodeBeat.Ticks == 0;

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

    /// <summary>A timer that began with the beat. Changed to times that the beat does not have, it goes on with one of its own.</summary>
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
            _every = (int)(period.Ticks / Limits.NodeBeat.Ticks);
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
