using Walrus.Storage.Format;

namespace Walrus.Storage.Topics.Times;

/// <summary>
/// The clock for time-based retention. It advances monotonically while the store is open. When the store is reopened, it advances by the
/// system time that has passed. If that is more than a day, time-based retention is suspended for an hour, so that an operator can correct
/// a wrong system clock.
/// </summary>
internal sealed class StoreClock
{
    /// <summary>How long time-based retention is suspended after a suspicious clock jump.</summary>
    public static readonly TimeSpan ClockDoubt = TimeSpan.FromHours(1);

    /// <summary>
    /// If the system clock is more than this far ahead of the newest entry when a store is opened, the clock may be wrong. Time-based
    /// retention is then suspended for <see cref="ClockDoubt"/>.
    /// </summary>
    private static readonly TimeSpan GapMax = TimeSpan.FromDays(1);

    private readonly TimeProvider _time;
    private readonly StoreInstant _last;
    private readonly long _opened;
    private readonly long _openedWall;
    private long _base;
    private volatile bool _isDoubted;

    /// <summary>Resumes from the last persisted readings, which are null for a new store.</summary>
    public StoreClock(TimeProvider time, StoreInstant? last)
    {
        _time = time;
        _opened = time.GetTimestamp();
        _openedWall = time.GetUtcNow().ToUnixTimeMilliseconds();
        _last = last ?? new StoreInstant(_openedWall, _openedWall);
        Gap = Between(_last.Wall, _openedWall);
        _base = _last.Store + (long)Gap.TotalMilliseconds;
        _isDoubted = Gap > GapMax;
    }

    /// <summary>
    /// The system time that passed between the last clock value written to the journal and the opening of the store. Never negative.
    /// </summary>
    public TimeSpan Gap { get; }

    public long Now => Volatile.Read(ref _base) + Elapsed;

    /// <summary>The current store clock and system clock readings.</summary>
    public StoreInstant Instant => new(Now, Machine.UnixMilliseconds);

    /// <summary>The current system time.</summary>
    public EntryTimestamp Machine => EntryTimestamp.From(_time.GetUtcNow());

    /// <summary>The system time at open plus the elapsed time. Ignores clock adjustments.</summary>
    public EntryTimestamp Wall => new(_openedWall + Elapsed);

    /// <summary>
    /// True while time-based retention is suspended because the system clock had jumped ahead when the store opened, and may be wrong. A
    /// warning was logged.
    /// </summary>
    public bool IsDoubted => _isDoubted;

    private long Elapsed => (long)_time.GetElapsedTime(_opened).TotalMilliseconds;

    /// <summary>The time between two readings, but at least zero. Saturates, because a stored reading can have any value.</summary>
    public static TimeSpan Between(long earlier, long later)
    {
        const long MillisecondsMax = long.MaxValue / TimeSpan.TicksPerMillisecond / 2;
        return TimeSpan.FromMilliseconds((long)Int128.Clamp((Int128)later - earlier, 0, MillisecondsMax));
    }

    /// <summary>
    /// Resumes time-based retention once its suspension after a clock jump has expired. If the system clock was set back during the
    /// suspension, sets this clock back too and returns its new time. Otherwise returns null.
    /// </summary>
    public long? Settle()
    {
        if (!_isDoubted || Elapsed < (long)ClockDoubt.TotalMilliseconds)
        {
            return null;
        }

        long gap = Math.Max(0, _time.GetUtcNow().ToUnixTimeMilliseconds() - Elapsed - _last.Wall);
        bool isBack = gap + (long)AppendTimeBody.StoredTimeStep.TotalMilliseconds < (long)Gap.TotalMilliseconds;
        if (isBack)
        {
            Volatile.Write(ref _base, _last.Store + gap);
        }

        _isDoubted = false;
        return isBack ? Now : null;
    }
}
