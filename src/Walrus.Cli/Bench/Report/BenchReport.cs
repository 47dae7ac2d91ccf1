using Walrus.Cli.Bench.Latency;
using Walrus.Cli.Bench.Nodes;
using Walrus.Cli.Bench.Plan;
using Walrus.Cli.Bench.Run;

namespace Walrus.Cli.Bench.Report;

/// <summary>
/// The results of a benchmark. With a fixed request rate, <paramref name="Lateness"/> is how late the load generator's timer fired, and
/// <paramref name="Unsent"/> counts scheduled operations that never started.
/// </summary>
internal sealed record BenchReport(
    BenchPlan Plan,
    TimeSpan Measured,
    IReadOnlyList<LoadResult> Loads,
    IReadOnlyList<NodeUsage> Nodes,
    TimeSpan OwnProcessor,
    LatencySummary Lateness,
    long Unsent,
    string? EndedEarly)
{
    /// <summary>The value of <see cref="EndedEarly"/> when the user stopped the benchmark with Ctrl-C.</summary>
    public const string Interrupted = "interrupted";

    /// <summary>Converts a count of records or bytes to a rate per second of measured time.</summary>
    public double PerSecond(long count) => Measured > TimeSpan.Zero ? count / Measured.TotalSeconds : 0;
}
