using Walrus.Broker.Hosting;

namespace Walrus.Node.Tests;

/// <summary>
/// The machine's clock, adapted so that a busy machine does not trigger the product's fixed timeouts. Time in which the whole process
/// stalls does not count as elapsed. While the node has no peers, no timeout is expected, so long one-shot timers also fire later.
/// </summary>
internal sealed class NodeClock : TimeProvider
{
    /// <summary>
    /// A running node reads its clock once per <see cref="CoalescingTimeProvider.NodeBeat"/>, so a longer gap is a stall.
    /// </summary>
    private static readonly long GapMax = ToTimestamp(2 * CoalescingTimeProvider.NodeBeat);

    /// <summary>Shorter timers are pauses that tests wait for.</summary>
    private static readonly TimeSpan TimeoutMin = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan TimeoutExtension = TimeSpan.FromSeconds(20);

    private readonly Lock _gate = new();
    private long _readAt = System.GetTimestamp();
    private long _now = System.GetTimestamp();

    public Func<bool> IsAlone { get; set; } = static () => false;

    /// <summary>How far the wall clock is ahead of the machine's.</summary>
    public TimeSpan Shift { get; set; }

    public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Shift;

    public override long GetTimestamp()
    {
        lock (_gate)
        {
            long real = System.GetTimestamp();
            _now += Math.Min(real - _readAt, GapMax);
            _readAt = real;
            return _now;
        }
    }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        NodeTimer timer = new(this, callback, state);
        timer.Change(dueTime, period);
        return timer;
    }

    private static long ToTimestamp(TimeSpan time) => (long)(time.TotalSeconds * System.TimestampFrequency);

    private sealed class NodeTimer : ITimer
    {
        private readonly Lock _gate = new();
        private readonly NodeClock _clock;
        private readonly ITimer _inner;
        private long _armedAt;
        private TimeSpan _due;
        private bool _isPeriodic;

        public NodeTimer(NodeClock clock, TimerCallback callback, object? state)
        {
            _clock = clock;
            _inner = System.CreateTimer(
                _ =>
                {
                    if (!TryPostpone())
                    {
                        callback(state);
                    }
                },
                null,
                Timeout.InfiniteTimeSpan,
                Timeout.InfiniteTimeSpan);
        }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            lock (_gate)
            {
                (_armedAt, _due, _isPeriodic) = (_clock.GetTimestamp(), dueTime, period > TimeSpan.Zero);
                return _inner.Change(dueTime, period);
            }
        }

        public void Dispose() => _inner.Dispose();

        public ValueTask DisposeAsync() => _inner.DisposeAsync();

        private bool TryPostpone()
        {
            lock (_gate)
            {
                TimeSpan extension = _due >= TimeoutMin && _clock.IsAlone() ? TimeoutExtension : TimeSpan.Zero;
                TimeSpan left = _due + extension - _clock.GetElapsedTime(_armedAt);
                if (_isPeriodic || left < TimeSpan.FromMilliseconds(1))
                {
                    return false;
                }

                // Short steps end the extension soon after a peer joins.
                _ = _inner.Change(
                    left < CoalescingTimeProvider.NodeBeat ? left : CoalescingTimeProvider.NodeBeat, Timeout.InfiniteTimeSpan);
                return true;
            }
        }
    }
}
