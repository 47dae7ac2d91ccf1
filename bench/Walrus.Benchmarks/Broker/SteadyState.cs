using System.Globalization;
using Walrus.Benchmarks.Broker.Load;
using Walrus.Benchmarks.Cluster;
using Walrus.Client;
using Walrus.Testing.Processes;

namespace Walrus.Benchmarks.Broker;

/// <summary>
/// One node that takes and gives entries at a fixed rate for a long while, in ten parts. The last three are held against the third to
/// fifth: in the first two, code is still being compiled and the ring of journal files and the caches fill.
/// </summary>
internal static class SteadyState
{
    private const int Parts = 10;
    private const double PutsPerSecond = 10_000;
    private const double TakesPerSecond = 50;

    public static async Task MeasureAsync(BenchOptions options, GoalTable table)
    {
        await using BenchCluster cluster = await BenchCluster.StartAsync(Path.Combine(options.Directory, "steady"), 1);
        NodeProcess node = cluster[1];
        LoadLine put = new(node.Client, LoadVerb.Put, "steady")
        {
            Connections = PutRate.Connections,
            Bytes = PutRate.EntryBytes,
            Rate = PutsPerSecond,
            Time = options.Steady / Parts,
            WarmUp = TimeSpan.Zero,
        };
        await using (WalrusClient client = node.Connect())
        {
            await client.RegisterAsync(LoadLine.TopicName(put.Name, 0));
        }

        List<(double Memory, double P50, double P99)> parts = await Series.RepeatAsync(Parts, async part =>
        {
            Task<LoadFigures> taking = OwnProgram.LoadAsync(put with { Verb = LoadVerb.Take, Connections = 1, Rate = TakesPerSecond });
            Task<LoadFigures> putting = OwnProgram.LoadAsync(put);
            double memory = await MemoryAsync(node, Task.WhenAll(taking, putting));
            LoadFigures figures = await putting;
            return (memory, figures.P50.TotalMilliseconds, figures.P99.TotalMilliseconds);
        });
        string what = string.Create(
            CultureInfo.InvariantCulture, $"one node, {options.Steady.TotalMinutes:0.#} min at {PutsPerSecond:N0} PUT/s and as many taken");
        Compare(table, $"{what}: memory", "MB", parts.Select(part => part.Memory), Goal.AtMost(1.1));
        Compare(table, $"{what}: median", "ms", parts.Select(part => part.P50), Goal.AtMost(1.25));
        Compare(table, $"{what}: p99", "ms", parts.Select(part => part.P99), Goal.AtMost(1.5));
    }

    /// <summary>
    /// The mean of a look each second, in megabytes: garbage makes a saw-tooth of it, and a single look says where in a tooth it was.
    /// </summary>
    private static async Task<double> MemoryAsync(NodeProcess node, Task load)
    {
        List<double> looks = [];
        using PeriodicTimer second = new(TimeSpan.FromSeconds(1));
        while (!load.IsCompleted)
        {
            looks.Add(node.RssAnonBytes() / 1e6);
            _ = await second.WaitForNextTickAsync();
        }

        await load;
        return looks.Average();
    }

    private static void Compare(GoalTable table, string what, string unit, IEnumerable<double> parts, Goal goal)
    {
        double[] each = [.. parts];
        double first = each[2..5].Median();
        double last = each[^3..].Median();
        table.Line(what, $"{last:N2} {unit}", $"{first:N2} {unit} at its beginning", last / first, goal);
        table.Note(string.Join(' ', each.Select(part => part.ToString("N2", CultureInfo.InvariantCulture))));
    }
}
