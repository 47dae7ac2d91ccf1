namespace Walrus.Cli.Bench.Run;

/// <summary>The fixed-rate start times of an open-loop benchmark.</summary>
internal readonly struct OpenLoopSchedule(long begins, int perSecond, long ticksPerSecond)
{
    /// <summary>Returns an operation's scheduled timestamp, without cumulative rounding error.</summary>
    public long DueAt(long number) => begins + (long)((Int128)number * ticksPerSecond / perSecond);

    /// <summary>Returns the number of operations that are scheduled to start before <paramref name="timestamp"/>.</summary>
    public long CountBefore(long timestamp) =>
        timestamp <= begins ? 0 : (long)((((Int128)(timestamp - begins) * perSecond) + ticksPerSecond - 1) / ticksPerSecond);
}
