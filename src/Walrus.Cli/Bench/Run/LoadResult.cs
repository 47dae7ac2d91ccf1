using Walrus.Cli.Bench.Latency;

namespace Walrus.Cli.Bench.Run;

/// <summary>
/// The results for one kind of operation. <paramref name="Curve"/> has the latency at each of <see cref="Shares"/>.
/// <paramref name="Failures"/> includes the warm-up.
/// </summary>
internal sealed record LoadResult(
    string Name,
    long Entries,
    long Bytes,
    LatencySummary Latency,
    IReadOnlyList<TimeSpan> Curve,
    IReadOnlyList<LatencyInterval> OverTime,
    long Failures,
    string? FirstFailure)
{
    /// <summary>
    /// The quantiles at which the latency curve is sampled, from 0 to 99.9999 %. The scale is logarithmic: ten steps from 0 to 90 %, ten
    /// from 90 % to 99 %, and so on.
    /// </summary>
    public static IReadOnlyList<double> Shares { get; } = [.. Enumerable.Range(0, 61).Select(step => 1 - Math.Pow(10, -step / 10.0))];
}
