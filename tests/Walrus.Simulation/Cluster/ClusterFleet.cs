using System.Diagnostics;
using System.Globalization;
using Walrus.Testing.Processes;

namespace Walrus.Simulation.Cluster;

/// <summary>The results of many seeds.</summary>
/// <param name="Seeds">Seeds that were run.</param>
/// <param name="Steps">Scheduler steps in all seeds.</param>
/// <param name="Acknowledged">Records that were acknowledged.</param>
/// <param name="HandedOut">Records that shared cursors delivered.</param>
/// <param name="Failures">A failed check begins with its seed. A hang or a crash does not.</param>
internal sealed record FleetReport(int Seeds, long Steps, long Acknowledged, long HandedOut, IReadOnlyList<string> Failures)
{
    public IReadOnlyList<int> CombinedSeeds { get; init; } = [];

    /// <summary>Each check that seeds have skipped, with their number.</summary>
    public IReadOnlyList<string> SkippedChecks { get; init; } = [];
}

/// <summary>Runs seeds in several processes of this program, because each process has only one pool thread.</summary>
/// <param name="program">An executable, or an assembly that <c>dotnet</c> runs.</param>
internal sealed class ClusterFleet(string program)
{
    private const int LongSeedsMin = 2_000;
    private readonly Lock _gate = new();
    private readonly List<string> _failures = [];
    private readonly List<int> _combined = [];
    private readonly List<string> _skipped = [];
    private int _seeds;
    private long _steps;
    private long _acknowledged;
    private long _handedOut;

    /// <summary>The results so far.</summary>
    public FleetReport Report
    {
        get
        {
            lock (_gate)
            {
                return new FleetReport(_seeds, _steps, _acknowledged, _handedOut, [.. _failures])
                {
                    CombinedSeeds = [.. _combined],
                    SkippedChecks =
                        [.. _skipped.CountBy(static check => check, StringComparer.Ordinal).Select(static one => $"{one.Key} {one.Value}")],
                };
            }
        }
    }

    /// <summary>The real time after which a seed counts as hung.</summary>
    public TimeSpan SeedTimeout { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>Runs seeds until one fails or all have run. Cancellation waits for the seeds in progress, which may be hung.</summary>
    public async Task<FleetReport> RunAsync(int first, int seeds, string mistake, int workers, CancellationToken cancellationToken)
    {
        using CancellationTokenSource over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await Task.WhenAll(Enumerable.Range(0, Math.Min(workers, seeds))
            .Select(worker => WorkAsync(first + worker, seeds - worker, workers, mistake, over)));
        return Report;
    }

    /// <summary>Runs the program and returns its output.</summary>
    public async Task<string> AskAsync(params IEnumerable<string> arguments)
    {
        using Process process = Start(arguments);
        Task<string> errors = process.StandardError.ReadToEndAsync(CancellationToken.None);
        string output = await process.StandardOutput.ReadToEndAsync(CancellationToken.None);
        await process.WaitForExitAsync(CancellationToken.None);
        return output + await errors;
    }

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);

    private async Task WorkAsync(int first, int seeds, int stride, string mistake, CancellationTokenSource over)
    {
        using Process process = Start(["cluster-work", Text(first), Text(seeds), Text(stride), mistake], isLong: seeds >= LongSeedsMin);
        Task<string> errors = process.StandardError.ReadToEndAsync(CancellationToken.None);
        for (int seed = first; seed < first + seeds; seed += stride)
        {
            if (await ReadResultAsync(seed, process, errors) is { } failure)
            {
                lock (_gate)
                {
                    _failures.Add(failure);
                }

                await over.CancelAsync();
            }

            if (over.IsCancellationRequested)
            {
                break;
            }
        }

        End(process);
        await process.WaitForExitAsync(CancellationToken.None);
    }

    /// <returns>The failure, or null if the seed passed.</returns>
    private async Task<string?> ReadResultAsync(int seed, Process process, Task<string> errors)
    {
        try
        {
            string? line = await process.StandardOutput.ReadLineAsync().WaitAsync(SeedTimeout);
            if (line?.Split(' ', 6) is not { Length: 6 } words)
            {
                End(process);
                return $"The worker reported no result for seed {seed}. {line}{await errors}";
            }

            Count(words);
            return words[5] == "ok" ? null : $"{seed} {words[5]}";
        }
        catch (TimeoutException)
        {
            return $"Seed {seed} did not finish within {SeedTimeout}.";
        }
    }

    private static void End(Process process)
    {
        try
        {
            process.Kill();
        }
        catch (InvalidOperationException)
        {
            // The process has already exited.
        }
    }

    /// <summary>
    /// The fields are the seed, steps, acknowledged and delivered records, the hash with skipped checks, and "ok" or the failure.
    /// </summary>
    private void Count(string[] words)
    {
        lock (_gate)
        {
            _seeds++;
            _skipped.AddRange(words[4].Split(',').Skip(1));
            if (int.Parse(words[0], CultureInfo.InvariantCulture) is var seed && CombinedPlan.Includes(seed))
            {
                _combined.Add(seed);
            }

            _steps += long.Parse(words[1], CultureInfo.InvariantCulture);
            _acknowledged += long.Parse(words[2], CultureInfo.InvariantCulture);
            _handedOut += long.Parse(words[3], CultureInfo.InvariantCulture);
        }
    }

    private Process Start(IEnumerable<string> arguments, bool isLong = false)
    {
        bool isLibrary = Path.GetExtension(program) == ".dll";
        ProcessStartInfo start = new(isLibrary ? "dotnet" : program, isLibrary ? [program, .. arguments] : arguments)
        {
            UseShellExecute = false,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };

        // The JIT takes over a third of a short run, and these settings reduce that. Profile-guided optimization pays off only in a long
        // run.
        start.Environment["DOTNET_EnableWriteXorExecute"] = "0";
        start.Environment["DOTNET_TieredPGO"] = isLong ? "1" : "0";
        start.Environment["DOTNET_GCgen0size"] = "0x1000000";
        return Process.Start(start.EndingWithParent()) ?? throw new InvalidOperationException($"{program} did not start.");
    }
}
