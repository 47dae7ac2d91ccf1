using System.Net;
using Walrus.Benchmarks.Broker.Floors;
using Walrus.Benchmarks.Broker.Load;
using Walrus.Benchmarks.Cluster;
using Walrus.Benchmarks.Workloads;
using Walrus.Client;
using Walrus.Storage;
using Walrus.Testing.Processes;

namespace Walrus.Benchmarks.Broker;

/// <summary>
/// Durable PUTs to one node, held against an echo over the same Kestrel pipeline and the engine's group commit without a socket. One
/// request after the other needs both in turn, so together they allow 1 / (1 / echo + 1 / commit).
/// </summary>
internal static class PutRate
{
    public const int Connections = 64;
    public const int Deep = 64;
    public const int EntryBytes = 100;
    private const double WantedPerCorePair = 300_000;

    public static async Task MeasureAsync(BenchOptions options, GoalTable table)
    {
        await using BenchCluster node = await BenchCluster.StartAsync(Path.Combine(options.Directory, "put"), 1);
        (ChildProcess process, IPEndPoint echo) = await OwnProgram.ServeAsync(EchoLine.Kestrel);
        await using ChildProcess server = process;
        await MeasureAsync(options, table, node[1], echo, 1);
        await MeasureAsync(options, table, node[1], echo, Deep);
    }

    /// <summary>One load of PUTs on a topic that is made for it.</summary>
    public static async Task<LoadFigures> PutAsync(NodeProcess node, IPEndPoint leader, LoadLine load)
    {
        await using (WalrusClient client = node.Connect())
        {
            await client.RegisterAsync(LoadLine.TopicName(load.Name, 0));
            await client.PutAsync(LoadLine.TopicName(load.Name, 0), "its leader is there now");
        }

        return await OwnProgram.LoadAsync(load with { Address = leader });
    }

    private static async Task MeasureAsync(BenchOptions options, GoalTable table, NodeProcess node, IPEndPoint echo, int depth)
    {
        List<(double Put, double Echo, double Commit, double Busy)> runs = await Series.MeasureAsync(options.Runs, async run =>
        {
            LoadLine load = new(echo, LoadVerb.Put, $"put{depth}-{run}")
            {
                Connections = Connections,
                Depth = depth,
                Bytes = EntryBytes,
                Time = options.Time,
            };
            LoadFigures answered = await OwnProgram.LoadAsync(load);
            double commits = await CommitAsync(options, Connections * depth);
            LoadFigures put = await PutAsync(node, node.Client, load);
            return (put.AnswersPerSecond, answered.AnswersPerSecond, commits, put.Busy);
        });
        double rate = runs.Select(run => run.Put).Median();
        double both = runs.Select(run => Together(run.Echo, run.Commit)).Median();
        double ratio = runs.Select(run => run.Put / Together(run.Echo, run.Commit)).Median();
        string what = $"one node, PUT durable, {EntryBytes} B, {Connections} connections x {depth}";
        string floor =
            $"{both:N0}/s: echo {runs.Select(run => run.Echo).Median():N0} and commit {runs.Select(run => run.Commit).Median():N0}";
        if (depth == 1)
        {
            table.Line(what, $"{rate:N0}/s", floor, ratio, Goal.AtLeast(0.7));
        }
        else
        {
            double wanted = WantedPerCorePair * Environment.ProcessorCount / 2;
            table.Line(what, $"{rate:N0}/s", floor, ratio);
            table.Line(what, $"{rate:N0}/s", $"{wanted:N0}/s: 300,000 a core-pair", rate / wanted, Goal.AtLeast(1));
        }

        table.Note($"the load generator used {runs.Select(run => run.Busy).Median():P0} of a core");
    }

    private static double Together(double echo, double commit) => 1 / ((1 / echo) + (1 / commit));

    private static async Task<double> CommitAsync(BenchOptions options, int writers)
    {
        await using EngineRun run = await EngineRun.OpenAsync(options, FsyncSchedule.SyncEach);
        PartitionLog log = await run.TopicAsync("one");
        return (await EngineRun.WriteAsync("", options with { EntryBytes = EntryBytes }, writers, _ => log)).PerSecond;
    }
}
