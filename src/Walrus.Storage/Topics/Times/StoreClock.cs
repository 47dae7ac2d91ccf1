using Walrus.Storage.Format;

namespace Walrus.Storage.Topics.Times;

/// <summary>
/// The store's own clock, by which entries grow old: it goes on where the store last stood, by what the machine's clock has moved since, and by elapsed time
/// while the store is open. Setting the machine's clock changes no entry's age. Only where that clock has moved by more than a day since the newest entry, it
/// is doubted for an hour, in which nothing goes by age, and asked again at the end.
/// </summary>
internal sealed class StoreClock
{
    private readonly TimeProvider _time;
    private readonly StoreInstant _last;
    private readonly long _opened;
    private readonly long _openedWall;
    private long _base;
    private volatile bool _isDoubted;

    /// <summary>Begins with the opening of a store.</summary>
    /// <param name="time">The machine's clocks.</param>
    /// <param name="last">What the clocks said when the store last wrote them down; null for a new store.</param>
    public StoreClock(TimeProvider time, StoreInstant? last)
    {
        _time = time;
        _opened = time.GetTimestamp();
        _openedWall = time.GetUtcNow().ToUnixTimeMilliseconds();
        _last = last ?? new StoreInstant(_openedWall, _openedWall);
        Gap = TimeSpan.FromMilliseconds(Math.Max(0, _openedWall - _last.Wall));
        _base = _last.Store + (long)Gap.TotalMilliseconds;
        _isDoubted = Gap > Limits.ClockGapMax;
    }

    /// <summary>How long the store had nothing to write down, by the machine's clock, when it was opened.</summary>
    public TimeSpan Gap { get; }

    public long Now => Volatile.Read(ref _base) + Elapsed;

    /// <summary>What both clocks say.</summary>
    public StoreInstant Instant => new(Now, Machine.UnixMilliseconds);

    /// <summary>What the machine's clock says.</summary>
    public EntryTimestamp Machine => EntryTimestamp.From(_time.GetUtcNow());

    /// <summary>What the machine's clock would say had it not been set since the store was opened.</summary>
    public EntryTimestamp Wall => new(_openedWall + Elapsed);

    /// <summary>True while retention by age is suspended: the clock may be wrong, and a warning was logged.</summary>
    public bool IsDoubted => _isDoubted;

    private long Elapsed => (long)_time.GetElapsedTime(_opened).TotalMilliseconds;

    /// <summary>
    /// Ends the doubt when its time is over. What the machine's clock says then is believed. When that is less than before, the store's clock is set back, and
    /// the result says to when: nothing was stored later.
    /// </summary>
    public long? Settle()
    {
        if (!_isDoubted || Elapsed < (long)Limits.ClockDoubt.TotalMilliseconds)
        {
            return null;
        }

        long gap = Math.Max(0, _time.GetUtcNow().ToUnixTimeMilliseconds() - Elapsed - _last.Wall);
        bool isBack = gap + (long)Limits.StoredTimeStep.TotalMilliseconds < (long)Gap.TotalMilliseconds;
        if (isBack)
        {
            Volatile.Write(ref _base, _last.Store + gap);
        }

        _isDoubted = false;
        return isBack ? Now : null;
    }
}
