using System.Diagnostics;
using System.Text.RegularExpressions;
using Walrus.Testing.Processes;

namespace Walrus.Broker.Tests.Budget;

/// <summary>
/// Fills every kind of state on a node with a small heap, then sends each request type at its largest, and then all of it at once. The node
/// may reject or delay any of that. It must stay alive, log no error, and serve a small producer throughout.
/// </summary>
public sealed class NodeBudgetTests(ITestOutputHelper output) : IAsyncLifetime
{
    private static readonly Regex Selected =
        new(Environment.GetEnvironmentVariable("WALRUS_BUDGET_STEPS") ?? "", RegexOptions.NonBacktracking);

    private readonly BudgetNode _node = new();
    private readonly List<string> _failures = [];

    public async ValueTask InitializeAsync() => await _node.StartAsync();

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    [Fact]
    [Trait("Run", "long")]
    [Trait("Part", "memory-budget")]
    public async Task Node_WithEveryStateAndRequestAtItsLimit_StaysAliveAndServesASmallProducer()
    {
        await _node.CreateTopicsAsync();
        using StateLoads states = new(_node);
        foreach ((string kind, Func<Task> fillAsync) in states.All)
        {
            await StepAsync($"state {kind}", fillAsync);
        }

        Load[] loads = [.. KafkaLoads.All(_node), .. NativeLoads.All(), .. HttpLoads.All()];
        foreach (Load load in loads)
        {
            await StepAsync(load.Name, async () => (await RunAsync(load)).ShouldBePositive("no client got a response"));
        }

        await StepAsync("all at once", () =>
        {
            Task requests = Task.WhenAll(
                loads.Select(load => Task.Run(() => RunAsync(load with { Connections = Math.Max(1, load.Connections / 16) }))));
            return Task.WhenAll([requests, .. states.All.Select(state => Task.Run(() => FillBesideAsync(state.FillAsync, requests)))]);
        });
        await _node.RestartAsync();
        await StepAsync("after a restart", static () => Task.CompletedTask);

        _failures.ShouldBeEmpty(string.Join('\n', _failures));
        _node.Process.Log.ShouldNotContain("Exception", Case.Sensitive);
    }

    /// <summary>The node may delay or disconnect a filler like any other load. It must serve it once the other loads have ended.</summary>
    private static async Task FillBesideAsync(Func<Task> fillAsync, Task loads)
    {
        try
        {
            await fillAsync();
        }
        catch (Exception interrupted) when (interrupted
            is IOException or OperationCanceledException or TimeoutException or HttpRequestException { InnerException: IOException })
        {
            await loads;
            await fillAsync();
        }
    }

    private Task<int> RunAsync(Load load) => load.RunAsync(load.Wire == Wire.Http ? _node.Process.Http : _node.Process.Client);

    /// <summary>Records a failure and restarts the node, so that one run reports every step that fails.</summary>
    private async Task StepAsync(string name, Func<Task> runAsync)
    {
        if (!Selected.IsMatch(name))
        {
            return;
        }

        int logStart = _node.Process.Log.Length;
        long began = Stopwatch.GetTimestamp();
        Task running = Task.Run(runAsync);
        Task<TimeSpan> producing = SmallProducer.RunBesideAsync(_node.Process.Client, running);
        Exception? failure = await Record.ExceptionAsync(() => Task.WhenAll(running, producing));
        _node.Process.Log.Count('\n').ShouldBeLessThan(ProcessLines.LinesMax - 1, "the captured log is full, and would hide errors");
        string log = _node.Process.Log[logStart..];
        int error = log.IndexOf("Exception", StringComparison.Ordinal);
        if (failure is null && error < 0)
        {
            double heap = await _node.MetricAsync("dotnet_gc_last_collection_heap_size");
            Report($"{name}: {Stopwatch.GetElapsedTime(began).TotalSeconds:F1} s, longest write {(await producing).TotalSeconds:F1} s, "
                + $"heap {heap / 1024 / 1024:F0} MiB");
            return;
        }

        // The last lines of a node that has crashed are complete only after its disposal.
        NodeProcess failed = _node.Process;
        await _node.RestartAsync();
        log = failed.Log[logStart..];
        error = log.IndexOf("Exception", StringComparison.Ordinal);
        string excerpt = log[Math.Max(0, error < 0 ? log.Length - 500 : error - 200)..];
        Exception? cause = producing.Exception ?? failure;
        _failures.Add($"{name} FAILED: {cause}\n{excerpt[..Math.Min(excerpt.Length, 1_500)]}");
        Report(_failures[^1]);
    }

    /// <summary>The runner shows a test's output only at its end.</summary>
    private void Report(string line)
    {
        output.WriteLine(line);
        if (Environment.GetEnvironmentVariable("WALRUS_RESULTS") is { Length: > 0 } results)
        {
            File.AppendAllLines(Path.Combine(results, "memory-budget.txt"), [line]);
        }
    }
}
