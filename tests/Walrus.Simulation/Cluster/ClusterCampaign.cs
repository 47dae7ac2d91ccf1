using System.Diagnostics;
using System.Globalization;

namespace Walrus.Simulation.Cluster;

/// <summary>The commands of the cluster simulator. Each returns an exit code.</summary>
internal static class ClusterCampaign
{
    private static readonly TimeSpan ReportEvery = TimeSpan.FromSeconds(30);

    /// <summary>Runs seeds on all processors until one fails, all have run, or the time limit expires. 0 minutes is no limit.</summary>
    public static async Task<int> RunAsync(int first, int seeds, int minutes)
    {
        Stopwatch watch = Stopwatch.StartNew();
        ClusterFleet fleet = new(OwnProgram());
        using CancellationTokenSource over = minutes > 0
            ? new CancellationTokenSource(TimeSpan.FromMinutes(minutes))
            : new CancellationTokenSource();
        Task<FleetReport> running = fleet.RunAsync(first, seeds, nameof(Mistake), Environment.ProcessorCount, over.Token);
        while (await Task.WhenAny(running, Task.Delay(ReportEvery, CancellationToken.None)) != running)
        {
            Tell(fleet.Report);
        }

        FleetReport report = await running;
        Tell(report);
        if (report.Failures.Count == 0)
        {
            return CombinedPlan.Includes(first) ? ReportPairs(new PairCoverage(report.CombinedSeeds)) : 0;
        }

        Console.WriteLine(string.Join('\n', report.Failures));
        string seed = report.Failures[0].Split(' ')[0];
        if (int.TryParse(seed, NumberStyles.None, CultureInfo.InvariantCulture, out _))
        {
            Console.WriteLine(await fleet.AskAsync("cluster-shorten", seed, nameof(Mistake)));
            Console.WriteLine($"Replay it with: make simulate-cluster SEED={seed}");
        }

        return 1;

        void Tell(FleetReport so) => Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{so.Seeds} seeds from {first}: {so.Steps} steps, {so.Acknowledged} acknowledged, {so.HandedOut} delivered, "
                + $"{watch.Elapsed.TotalSeconds:F0} s, skipped checks: [{string.Join(", ", so.SkippedChecks)}]"));
    }

    /// <summary>Runs seeds sequentially in this process, and prints a line for each.</summary>
    public static int Work(int first, int seeds, int stride, string mistake, bool stopsAtFailure = true, params string[] features)
    {
        (Mistake wrong, int exitCode) = (MistakeList.Find(mistake), 0);
        for (int seed = first; seed < first + seeds && (exitCode == 0 || !stopsAtFailure); seed += stride)
        {
            if (!features.All(feature => Features.Of(seed).Flags.Contains((feature, true))))
            {
                continue;
            }

            ClusterResult result = ClusterRunner.Run(seed, wrong);
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"{seed} {result.Steps} {result.Acknowledged} {result.HandedOut} {result.Hash:x16}"
                    + $"{string.Concat(result.SkippedChecks.Select(static check => $",{check}"))} "
                    + $"{(result.Failure is null ? "ok" : Line($"{result.Failure.Message} {ClusterPlan.Of(seed).Features}"))}"));
            exitCode = result.Failure is null ? exitCode : 1;
        }

        return exitCode;
    }

    /// <summary>
    /// Prints the seed that detects each injected bug. Starts with the bug at <paramref name="at"/>, and advances by
    /// <paramref name="stride"/>.
    /// </summary>
    public static int Mistakes(int seedsMax, int at, int stride)
    {
        bool isAnyMissed = false;
        for (int i = at; i < MistakeList.All.Count; i += stride)
        {
            Mistake mistake = MistakeList.All[i];
            (int seed, Exception? found) = MistakeList.Seeds(mistake, seedsMax)
                .Select(seed => (seed, ClusterRunner.Run(seed, mistake).Failure))
                .FirstOrDefault(tried => mistake.IsFoundBy(tried.Failure));
            isAnyMissed |= found is null;
            Console.WriteLine(
                found is not null
                    ? $"{mistake.Name}: seed {seed}, {Line(found.Message)}"
                    : $"{mistake.Name}: NOT FOUND in {seedsMax} seeds");
        }

        return isAnyMissed ? 1 : 0;
    }

    /// <summary>Prints the trace of one seed.</summary>
    public static int Explain(int seed, string mistake)
    {
        Console.WriteLine(ClusterRunner.Explain(ClusterPlan.Of(seed), MistakeList.Find(mistake)));
        return 0;
    }

    /// <summary>Shrinks a failing seed to the faults that it needs, and prints its trace.</summary>
    public static int Shorten(int seed, string mistake)
    {
        Mistake wrong = MistakeList.Find(mistake);
        Console.WriteLine(ClusterRunner.Explain(ClusterRunner.Shorten(ClusterPlan.Of(seed), wrong), wrong));
        return 0;
    }

    private static int ReportPairs(PairCoverage pairs)
    {
        Console.WriteLine($"Seeds with each pair of features:\n{pairs}");
        foreach (string pair in pairs.Missing)
        {
            Console.WriteLine($"No seed combined {pair}: run more seeds.");
        }

        return pairs.Missing.Any() ? 1 : 0;
    }

    private static string OwnProgram()
    {
        string own = typeof(ClusterCampaign).Assembly.Location;
        string process = Environment.ProcessPath!;
        return Path.GetFileNameWithoutExtension(process) == Path.GetFileNameWithoutExtension(own) ? process : own;
    }

    private static string Line(string text) => text.ReplaceLineEndings(" ");
}
