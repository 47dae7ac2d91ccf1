using Walrus.Testing.Processes;

namespace Walrus.Benchmarks.Kafka.Comparison.Faults;

/// <summary>One scenario of <c>kafka-faults</c>: clients must resume while the fault lasts, and lose nothing.</summary>
internal sealed class FaultBench(string broker, FaultScenario scenario, ComparisonOptions options, ResultTable results) : IAsyncDisposable
{
    /// <summary>The length of the two latency measurements: just before the fault, and at its end.</summary>
    private static readonly TimeSpan Window = TimeSpan.FromSeconds(10);

    private readonly FaultCluster _cluster = new();
    private readonly List<FaultClientProcess> _clients = [];

    private static DateTimeOffset Now => DateTimeOffset.UtcNow;

    private string? Program => broker == ComparisonOptions.OlderBuild ? options.OlderProgram : options.Program;

    public static async Task MeasureAsync(string broker, ComparisonOptions options, ResultTable results, CancellationToken token)
    {
        foreach (FaultScenario scenario in FaultScenario.All.Where(scenario => options.Scenarios.Contains(scenario.Name)))
        {
            DirectoryInfo data = Directory.CreateDirectory(Path.Combine(options.Directory, scenario.Name));
            try
            {
                await using FaultBench bench = new(broker, scenario, options, results);
                await bench.RunAsync(data.FullName, token);
            }
            catch (Exception failure) when (!token.IsCancellationRequested)
            {
                results.Fail($"{broker}, {scenario.Name}: {failure.Message}");
            }

            data.Delete(recursive: true);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (FaultClientProcess client in _clients)
        {
            await client.Process.DisposeAsync();
        }

        await _cluster.DisposeAsync();
    }

    private async Task RunAsync(string dataDirectory, CancellationToken token)
    {
        if (scenario.HasZones && !await SupportsRacksAsync())
        {
            Console.WriteLine($"# {scenario.Name} is skipped, because {Program} has no --rack.");
            return;
        }

        await _cluster.StartAsync(scenario, Program, options with { Directory = dataDirectory });
        try
        {
            int victim = await StartClientsAsync(token);
            await WaitForProgressAsync("before the fault", token);
            await Task.Delay(options.WarmUp + Window, token);
            await MeasureFaultAsync(victim, token);
            _cluster.Heal();
            await WaitForProgressAsync("after the fault", token);
            _clients.ForEach(static client => client.Process.Kill());
            foreach (FaultClientProcess client in _clients)
            {
                if (LossCheck.FindProblem(client.Load, client.ReadHistory(), options.Timeout) is { } problem)
                {
                    Fail(problem);
                }
            }
        }
        finally
        {
            SaveLogs();
        }
    }

    private async Task<bool> SupportsRacksAsync()
    {
        await using ChildProcess help = NodeProcess.Launch(new NodeSettings(options.Directory) { Program = Program, Flags = ["--help"] });
        return (await help.FinishAsync()).Output.Contains("--rack", StringComparison.Ordinal);
    }

    /// <summary>Returns the node that the fault will hit.</summary>
    private async Task<int> StartClientsAsync(CancellationToken token)
    {
        foreach (string topic in options.Clients.SelectMany(FaultClientProcess.TopicsOf))
        {
            await _cluster.CreateTopicAsync(topic);
        }

        int victim = await _cluster.ChooseVictimAsync(scenario.HitsMetadataLeader);
        foreach (string name in options.Clients)
        {
            _clients.Add(await FaultClientProcess.StartAsync(name, _cluster, victim, options, token));
        }

        return victim;
    }

    private async Task WaitForProgressAsync(string phase, CancellationToken token)
    {
        DateTimeOffset began = Now;
        foreach (FaultClientProcess client in _clients)
        {
            while (client.ReadHistory().FindStalled(began, Now) is [_, ..] stalled)
            {
                if (Now - began > options.Timeout)
                {
                    throw new TimeoutException(
                        $"{client.Name} made no progress {phase}: {string.Join(", ", stalled)}.\n{client.Process.Errors.Text}");
                }

                await Task.Delay(TimeSpan.FromSeconds(1), token);
            }
        }
    }

    private async Task MeasureFaultAsync(int coordinator, CancellationToken token)
    {
        Changes before = await CountChangesAsync();
        int victim = await _cluster.ChooseVictimAsync(scenario.HitsMetadataLeader, preferred: coordinator);
        if (victim != coordinator && !scenario.IsHealthy)
        {
            Console.WriteLine($"# Leaders moved during the warm-up, so {scenario.Name} may miss the clients' coordinators.");
        }

        await scenario.Inject(_cluster, victim);
        DateTimeOffset began = Now;
        Console.WriteLine($"# {scenario.Name} began at {began:HH:mm:ss.fff} UTC{(scenario.IsHealthy ? "" : $" on node {victim}")}.");
        await Task.Delay(scenario.IsHealthy ? options.HealthyTime : options.FaultTime, token);
        DateTimeOffset ended = Now;
        Changes after = await CountChangesAsync();
        foreach ((int index, FaultClientProcess client) in _clients.Index())
        {
            Report(client, began, ended, after.Leaders[index] - before.Leaders[index]);
        }

        (int failovers, long elections) = (after.Failovers - before.Failovers, after.Term - before.Term);
        results.Add(broker, scenario.Name, new Figure("failovers", failovers), new Figure("metadata elections", elections));
        if (scenario.IsHealthy && failovers + elections > 0)
        {
            Fail($"a healthy cluster had {failovers} failovers and {elections} metadata elections");
        }
    }

    private void Report(FaultClientProcess client, DateTimeOffset began, DateTimeOffset ended, int leaderChanges)
    {
        ClientHistory history = client.ReadHistory();
        (double healthy, double recovered) = (history.WriteP99(began - Window, began), history.WriteP99(ended - Window, ended));
        results.Add(
            broker,
            $"{scenario.Name}, {client.Name}",
            new Figure("write gap, s", history.LongestGap(Work.Write, began, ended).TotalSeconds),
            new Figure("transaction gap, s", history.LongestGap(Work.Transaction, began, ended).TotalSeconds),
            new Figure("group gap, s", history.LongestGap(Work.Group, began, ended).TotalSeconds),
            new Figure("leader changes", leaderChanges),
            new Figure("healthy p99, ms", healthy),
            new Figure("recovered p99, ms", recovered),
            new Figure("p99 ratio", recovered / healthy));
        if (history.FindStalled(ended - Window, ended) is [_, ..] stalled)
        {
            Fail($"{client.Name} did not resume during the fault: {string.Join(", ", stalled)}");
        }
    }

    private async Task<Changes> CountChangesAsync() => new(
        await Task.WhenAll(_clients.Select(client => _cluster.CountLeaderChangesAsync(FaultClientProcess.TopicsOf(client.Name)))),
        _cluster.Failovers,
        (await _cluster.GetRaftAsync()).Term);

    private void Fail(string problem) => results.Fail($"{broker}, {scenario.Name}: {problem}.");

    private void SaveLogs()
    {
        if (options.LogDirectory is null)
        {
            return;
        }

        string folder = Directory.CreateDirectory(Path.Combine(options.LogDirectory, $"{broker}-{scenario.Name}")).FullName;
        foreach ((int node, string text) in _cluster.Logs)
        {
            File.WriteAllText(Path.Combine(folder, $"node-{node}.log"), text);
        }

        foreach (FaultClientProcess client in _clients)
        {
            File.WriteAllText(Path.Combine(folder, $"{client.Name}.log"), client.Process.Errors.Text);
            File.Copy(client.Load.HistoryFile, Path.Combine(folder, $"{client.Name}.history"), overwrite: true);
        }
    }

    /// <summary>The counts since the cluster started. <c>Leaders</c> has the leader changes of each client's topics.</summary>
    private sealed record Changes(int[] Leaders, int Failovers, long Term);
}
