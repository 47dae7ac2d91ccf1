using System.Globalization;
using Walrus.Benchmarks.Broker;
using Walrus.Benchmarks.Cluster;
using Walrus.Client;

namespace Walrus.Benchmarks.Kafka;

/// <summary>
/// A Kafka client that produces and consumes as fast as it can, beside the same client with the broker in its own memory. Client and nodes
/// share the machine, so what says most is the nodes' processor time for a message.
/// </summary>
internal static class KafkaBench
{
    private const string Part = "kafka";
    private const string Leader = "1";
    private const string All = "-1";

    private static readonly Load[] Loads =
    [
        new("one node, fsync 200ms", 1, "200ms", Leader, 100, 0.8, 0.12),
        new("one node, fsync 200ms", 1, "200ms", Leader, 1_024, 0.3, 1.0),
        new("one node, fsync each", 1, "each", Leader, 100, null, null),
        new("one node, fsync each", 1, "each", Leader, 1_024, 0.2, null),
        new("three nodes, acks=all, fsync 200ms", 3, "200ms", All, 100, 0.5, null),
        new("three nodes, acks=all, fsync 200ms", 3, "200ms", All, 1_024, 0.13, null),
    ];

    public static async Task MeasureAsync(BenchOptions options)
    {
        if (!options.Wants(Part))
        {
            return;
        }

        if (PerformanceTool.Find(options.PerformanceTool) is not { } tool)
        {
            Console.WriteLine(
                "kafka: skipped, because there is no rdkafka_performance on PATH or at --rdkafka; it is built with librdkafka's sources, "
                    + "in examples/");
            return;
        }

        GoalTable table = new(Console.Out);
        table.Head(options.Runs);
        foreach (Load load in Loads)
        {
            await MeasureAsync(options, tool, table, load);
        }
    }

    private static async Task MeasureAsync(BenchOptions options, PerformanceTool tool, GoalTable table, Load load)
    {
        string directory = Path.Combine(options.Directory, "kafka");
        List<Run> runs;
        await using (BenchCluster cluster =
            await BenchCluster.StartAsync(directory, load.Nodes, settings => settings with { Fsync = load.Fsync }))
        {
            runs = await Series.MeasureAsync(
                options.Runs, run => RunAsync(options, tool, cluster, load, string.Create(CultureInfo.InvariantCulture, $"run-{run}")));
        }

        Directory.Delete(directory, recursive: true);
        string what = string.Create(CultureInfo.InvariantCulture, $"{load.Name}, {load.Bytes} B");
        Line(
            table,
            $"{what}: produced",
            Rate(runs, run => run.Produced),
            $"{Rate(runs, run => run.Mock)}: the client's own mock",
            runs.Select(run => run.Produced.PerSecond / run.Mock.PerSecond).Median(),
            load.RateMin is { } least ? Goal.AtLeast(least) : null);
        double time = runs.Select(run => run.ProducedTime).Median();
        string aim = load.TimeMax?.ToString("0.00", CultureInfo.InvariantCulture) ?? "1";
        Line(
            table,
            $"{what}: processor time",
            Time(time),
            $"{aim} us",
            time / (load.TimeMax ?? 1),
            load.TimeMax is null ? null : Goal.AtMost(1));
        string floor = $"{Time(runs.Select(run => run.FloorTime).Median())}: receiving, checking, writing";
        Line(table, $"{what}: processor time", Time(time), floor, runs.Select(run => run.ProducedTime / run.FloorTime).Median(), null);
        Line(
            table,
            $"{what}: consumed",
            Rate(runs, run => run.Consumed),
            $"{Rate(runs, run => run.Produced)}: produced",
            runs.Select(run => run.Consumed.PerSecond / run.Produced.PerSecond).Median(),
            Goal.AtLeast(1));
        double consumed = runs.Select(run => run.ConsumedTime).Median();
        Line(table, $"{what}: processor time, consumed", Time(consumed), "1 us", consumed, null);
    }

    private static async Task<Run> RunAsync(BenchOptions options, PerformanceTool tool, BenchCluster cluster, Load load, string topic)
    {
        string brokers = string.Join(',', cluster.Nodes.Select(cluster.Address));
        await using WalrusClient client = cluster[1].Connect();
        await client.RegisterAsync(topic);
        ToolFigures mock = await tool.ProduceToMockAsync(load.Nodes, load.Bytes, load.Acks, options.Time);
        TimeSpan before = cluster.ProcessorTime;
        ToolFigures produced = await tool.ProduceAsync(brokers, topic, load.Bytes, load.Acks, options.Time);
        TimeSpan between = cluster.ProcessorTime;
        ToolFigures consumed = await tool.ConsumeAsync(brokers, topic, options.Time);
        TimeSpan after = cluster.ProcessorTime;
        await client.DeleteAsync(topic);
        double floor = await BareIntake.MicrosecondsPerByteAsync(options.Directory, options.Time) * load.Bytes * load.Nodes;
        return new Run(
            mock,
            produced,
            (between - before).TotalMicroseconds / produced.Messages,
            floor,
            consumed,
            (after - between).TotalMicroseconds / consumed.Messages);
    }

    private static void Line(GoalTable table, string what, string measured, string floor, double ratio, Goal? goal)
    {
        if (goal is { } wanted)
        {
            table.Line(what, measured, floor, ratio, wanted);
        }
        else
        {
            table.Line(what, measured, floor, ratio);
        }
    }

    private static string Rate(List<Run> runs, Func<Run, ToolFigures> figures) =>
        string.Create(CultureInfo.InvariantCulture, $"{runs.Select(run => figures(run).PerSecond).Median() / 1e6:0.00} M/s");

    private static string Time(double microseconds) => string.Create(CultureInfo.InvariantCulture, $"{microseconds:0.00} us");

    /// <summary>What is measured, and what it should come to.</summary>
    private sealed record Load(string Name, int Nodes, string Fsync, string Acks, int Bytes, double? RateMin, double? TimeMax);

    private sealed record Run(
        ToolFigures Mock, ToolFigures Produced, double ProducedTime, double FloorTime, ToolFigures Consumed, double ConsumedTime);
}
