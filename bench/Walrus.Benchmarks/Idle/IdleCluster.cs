using System.Diagnostics;
using System.Globalization;
using Walrus.Benchmarks.Cluster;
using Walrus.Testing.Processes;

namespace Walrus.Benchmarks.Idle;

/// <summary>
/// What a lone node and three of a cluster take that nobody uses: the processor time of each, which also says something on a busy machine,
/// and its anonymous memory.
/// </summary>
internal static class IdleCluster
{
    /// <summary>What the start has left to the runtime is compiled by then, and the first segments have settled.</summary>
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(45);

    /// <summary>Long against the work that comes once in a few seconds.</summary>
    private static readonly TimeSpan TimeMin = TimeSpan.FromSeconds(60);

    public static async Task MeasureAsync(BenchOptions options, BenchTable table)
    {
        await using BenchCluster lone = await BenchCluster.StartAsync(Path.Combine(options.Directory, "lone"), 1);
        await using BenchCluster three = await BenchCluster.StartAsync(Path.Combine(options.Directory, "idle"), 3);
        (string Name, NodeProcess Node)[] nodes =
            [("lone idle node", lone[1]), .. three.Nodes.Select(node => ($"idle node {node} of three", three[node]))];
        await Task.Delay(Settling);
        TimeSpan[] before = [.. nodes.Select(each => ProcessorTime(each.Node))];
        long start = Stopwatch.GetTimestamp();
        await Task.Delay(options.Time > TimeMin ? options.Time : TimeMin);
        TimeSpan[] after = [.. nodes.Select(each => ProcessorTime(each.Node))];
        TimeSpan taken = Stopwatch.GetElapsedTime(start);
        foreach ((int index, (string name, NodeProcess node)) in nodes.Index())
        {
            double share = (after[index] - before[index]) / taken;
            table.Note(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"{name}: {share:P2} of a core over {taken.TotalSeconds:N0} s, {node.RssAnonBytes() / 1e6:N0} MB of anonymous memory"));
        }
    }

    private static TimeSpan ProcessorTime(NodeProcess node)
    {
        using Process process = Process.GetProcessById(node.Id);
        return process.TotalProcessorTime;
    }
}
