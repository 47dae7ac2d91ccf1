using Walrus.Storage;

namespace Walrus.Cluster.Schedules;

/// <summary>
/// The time by which records are due, in Unix milliseconds. It is this node's clock, unless that is far from the time of the majority. One
/// wrong clock would otherwise deliver every reminder at once. It also timestamps scheduled records, because a delay starts there.
/// Thread-safe.
/// </summary>
internal sealed class ScheduleClock(Func<CancellationToken, Task<EntryTimestamp?>> readMajority, TimeProvider time) : TimeProvider
{
    /// <summary>A reading of the other clocks can be a second old, if one node does not respond.</summary>
    public const long ToleranceMs = 2_000;

    public static readonly TimeSpan RefreshInterval = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private volatile Reading? _last;
    private Task _refreshing = Task.CompletedTask;

    /// <summary>The time according to the last reading.</summary>
    public long Now => Correct(time.GetUtcNow().ToUnixTimeMilliseconds());

    /// <inheritdoc/>
    public override long TimestampFrequency => time.TimestampFrequency;

    /// <inheritdoc/>
    public override DateTimeOffset GetUtcNow() => DateTimeOffset.FromUnixTimeMilliseconds(Now);

    /// <inheritdoc/>
    public override long GetTimestamp() => time.GetTimestamp();

    /// <inheritdoc/>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        time.CreateTimer(callback, state, dueTime, period);

    /// <summary>
    /// Returns <see cref="Now"/>, or null until a majority has responded once. Waits for a new reading only if there is none, or if an old
    /// one overrules this node.
    /// </summary>
    public async ValueTask<long?> ReadAsync()
    {
        if (_last is not { } last || time.GetElapsedTime(last.Timestamp) >= RefreshInterval)
        {
            (Task refreshing, long own) = (StartRefreshAsync(), time.GetUtcNow().ToUnixTimeMilliseconds());
            await (_last is null || Correct(own) != own ? refreshing : Task.CompletedTask);
        }

        return _last is null ? null : Now;
    }

    private long Correct(long own) =>
        _last is { } last && last.Majority + (long)time.GetElapsedTime(last.Timestamp).TotalMilliseconds is var majority
        && Math.Abs(own - majority) > ToleranceMs
            ? majority
            : own;

    private Task StartRefreshAsync()
    {
        lock (_gate)
        {
            return _refreshing = _refreshing.IsCompleted ? BackgroundWork.Start(RefreshAsync) : _refreshing;
        }
    }

    /// <summary>Without a majority, the previous reading continues on the monotonic clock.</summary>
    private async Task RefreshAsync()
    {
        long? majority = (await readMajority(CancellationToken.None))?.UnixMilliseconds;
        _last = majority is null && _last is null ? null : new Reading(majority ?? Now, time.GetTimestamp());
    }

    private sealed record Reading(long Majority, long Timestamp);
}
