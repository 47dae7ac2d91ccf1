namespace Walrus.Cli.Tests.Commands;

/// <summary>The system clock, except that a pause below one second ends at once and advances the timestamp by a minute.</summary>
internal sealed class MinutePauses : LongConnectTimeout
{
    private int _pauses;

    public override long GetTimestamp() => base.GetTimestamp() + (Volatile.Read(ref _pauses) * 60 * TimestampFrequency);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        if (dueTime > TimeSpan.Zero && dueTime < TimeSpan.FromSeconds(1))
        {
            _ = Interlocked.Increment(ref _pauses);
            dueTime = TimeSpan.Zero;
        }

        return base.CreateTimer(callback, state, dueTime, period);
    }
}
