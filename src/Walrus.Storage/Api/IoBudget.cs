namespace Walrus.Storage;

/// <summary>
/// Limits all background work on a store's disk to half of the time, so that journal flushes find the disk idle between its steps.
/// The budget counts time instead of bytes, so it needs no setting for the speed of the disk. Thread-safe.
/// </summary>
internal sealed class IoBudget
{
    /// <summary>A step's delay is at most this multiple of its duration, so that one task cannot starve another.</summary>
    internal const int MaxDelayFactor = 3;

    /// <summary>A step that took long has probably waited for something else. It must not delay the work as long again.</summary>
    internal static readonly TimeSpan MaxDelay = TimeSpan.FromMilliseconds(25);

    internal static readonly TimeSpan TimerResolution = TimeSpan.FromMilliseconds(1);

    private readonly Lock _gate = new();
    private readonly TimeProvider _time;
    private readonly Func<bool> _isSpaceLow;
    private readonly long _createdAt;
    private TimeSpan _availableAt;

    internal IoBudget(TimeProvider time, Func<bool> isSpaceLow) =>
        (_time, _isSpaceLow, _createdAt) = (time, isSpaceLow, time.GetTimestamp());

    /// <summary>True while the disk is nearly full. Background work frees space, so it then runs without delays.</summary>
    internal bool IsSuspended => _isSpaceLow();

    /// <summary>Records a step of background I/O that has just ended. Returns how long the caller must wait before its next step.</summary>
    public TimeSpan Charge(TimeSpan duration)
    {
        if (duration <= TimeSpan.Zero || IsSuspended)
        {
            return TimeSpan.Zero;
        }

        duration = Min(duration, MaxDelay);
        TimeSpan now = _time.GetElapsedTime(_createdAt);
        lock (_gate)
        {
            TimeSpan start = _availableAt > now - duration ? _availableAt : now - duration;
            _availableAt = Min(start + (2 * duration), now + MaxDelay);
            TimeSpan delay = Min(_availableAt - now, MaxDelayFactor * duration);
            return delay < TimerResolution ? TimeSpan.Zero : delay;
        }
    }

    private static TimeSpan Min(TimeSpan left, TimeSpan right) => left < right ? left : right;
}
