using System.Collections.Concurrent;

namespace Walrus.Broker.Network;

/// <summary>Something that may stand still in the middle of a frame.</summary>
internal interface IFrameIdleTarget
{
    /// <summary>What <see cref="MidFrameSince"/> is while it waits for nothing.</summary>
    const long NotInFrame = long.MinValue;

    /// <summary>The timestamp since when it waits for the rest of a frame, or <see cref="NotInFrame"/>.</summary>
    long MidFrameSince { get; }

    /// <summary>It has waited too long. Called from the timer; must not block.</summary>
    void CloseIdle();
}

/// <summary>
/// Closes connections that stand still in the middle of a frame. One timer for all of them: an idle connection has none of its own,
/// and a busy one pays a single store per read. The limit is met to within half of itself: a connection is closed at the second look that finds it waiting too
/// long, because at the first one it may be this process that stood still, while the rest of the frame came.
/// </summary>
internal sealed class FrameIdleMonitor : IDisposable
{
    private readonly ConcurrentDictionary<IFrameIdleTarget, long> _suspects = new();
    private readonly TimeProvider _time;
    private readonly TimeSpan _limit;
    private readonly ITimer _timer;

    /// <summary>Starts watching; a target is closed when it has waited for longer than <paramref name="limit"/>.</summary>
    public FrameIdleMonitor(TimeProvider time, TimeSpan limit)
    {
        _time = time;
        _limit = limit;
        TimeSpan period = limit / 4;
        _timer = time.CreateTimer(static state => ((FrameIdleMonitor)state!).Sweep(), this, period, period);
    }

    /// <summary>From now on <paramref name="target"/> is looked at.</summary>
    public void Add(IFrameIdleTarget target) => _suspects.TryAdd(target, IFrameIdleTarget.NotInFrame);

    /// <summary>It is gone.</summary>
    public void Remove(IFrameIdleTarget target) => _suspects.TryRemove(target, out _);

    /// <summary>The rule; <paramref name="since"/> as <see cref="IFrameIdleTarget.MidFrameSince"/> says.</summary>
    public static bool IsExpired(long since, long now, TimeSpan limit, TimeProvider time) =>
        since != IFrameIdleTarget.NotInFrame && time.GetElapsedTime(since, now) >= limit;

    public void Dispose() => _timer.Dispose();

    private void Sweep()
    {
        long now = _time.GetTimestamp();
        foreach ((IFrameIdleTarget target, long suspectSince) in _suspects)
        {
            long since = target.MidFrameSince;
            if (!IsExpired(since, now, _limit, _time))
            {
                continue;
            }

            if (since == suspectSince)
            {
                target.CloseIdle();
            }
            else
            {
                _suspects.TryUpdate(target, since, suspectSince); // Not when it is gone by now.
            }
        }
    }
}
