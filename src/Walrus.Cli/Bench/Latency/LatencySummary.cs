namespace Walrus.Cli.Bench.Latency;

/// <summary>The latency percentiles of a run.</summary>
internal readonly record struct LatencySummary(long Count, TimeSpan P50, TimeSpan P90, TimeSpan P99, TimeSpan P999, TimeSpan Max)
{
    public static LatencySummary Of(LatencyHistogram histogram) => new(
        histogram.Count,
        histogram.AtQuantile(0.5),
        histogram.AtQuantile(0.9),
        histogram.AtQuantile(0.99),
        histogram.AtQuantile(0.999),
        histogram.Max);
}
