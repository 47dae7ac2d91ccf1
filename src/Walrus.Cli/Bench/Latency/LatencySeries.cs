namespace Walrus.Cli.Bench.Latency;

/// <summary>A latency time series, grouped by each operation's scheduled start. Thread-safe.</summary>
internal sealed class LatencySeries(TimeSpan measured)
{
    /// <summary>Number of time intervals into which a benchmark run is divided for its plot.</summary>
    public const int BenchIntervals = 120;

    private readonly LatencyHistogram[] _intervals =
        [.. Enumerable.Range(0, BenchIntervals).Select(_ => new LatencyHistogram(LatencyHistogram.CoarseBits))];

    /// <summary>Records a latency. Ignores operations that started outside the measurement.</summary>
    public void Record(TimeSpan began, TimeSpan latency)
    {
        if (began >= TimeSpan.Zero && began < measured)
        {
            _intervals[(int)(began.Ticks * (double)BenchIntervals / measured.Ticks)].Record(latency);
        }
    }

    /// <summary>Returns the non-empty intervals in order.</summary>
    public IReadOnlyList<LatencyInterval> Intervals() =>
    [
        .. _intervals.Select((interval, number) =>
            new LatencyInterval(
                measured * (number / (double)BenchIntervals),
                interval.Count,
                interval.AtQuantile(0.5),
                interval.AtQuantile(0.99),
                interval.Max))
            .Where(interval => interval.Count > 0),
    ];
}

/// <summary>The latency percentiles of one interval. <paramref name="Began"/> is relative to the measurement start.</summary>
internal readonly record struct LatencyInterval(TimeSpan Began, long Count, TimeSpan Median, TimeSpan P99, TimeSpan Max);
