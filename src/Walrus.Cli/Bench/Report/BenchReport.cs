using Walrus.Cli.Bench.Latency;
using Walrus.Cli.Bench.Nodes;
using Walrus.Cli.Bench.Plan;
using Walrus.Cli.Bench.Run;

namespace Walrus.Cli.Bench.Report;

/// <summary>
/// The results of a benchmark. In an open loop, <paramref name="Lateness"/> is the local timer's delay and <paramref name="Unsent"/> counts
/// operations that never started.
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
    /// <summary>What <see cref="EndedEarly"/> says after Ctrl-C.</summary>
    public const string Interrupted = "interrupted";

    /// <summary>Entries or bytes per second of the measured time.</summary>
    public double PerSecond(long count) => Measured > TimeSpan.Zero ? count / Measured.TotalSeconds : 0;
}
