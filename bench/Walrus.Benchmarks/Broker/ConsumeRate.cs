using System.Net;
using Walrus.Benchmarks.Broker.Floors;
using Walrus.Benchmarks.Broker.Load;
using Walrus.Benchmarks.Cluster;
using Walrus.Testing.Processes;

namespace Walrus.Benchmarks.Broker;

/// <summary>
/// Reading a topic from its beginning over one connection: by batches, held against the loopback's rate, and by single entries, held
/// against an echo.
/// </summary>
internal static class ConsumeRate
{
    private const int EntryBytes = 1_000;
    private const int BatchesAhead = 8;
    private const int EntriesAhead = 256;
    private const double WantedBytes = 1e9;
    private const int WarmUps = 3;

    /// <summary>How long a node is left alone after the topic was written: it merges packs meanwhile, on the same two cores.</summary>
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(20);

    public static async Task MeasureAsync(BenchOptions options, GoalTable table)
    {
        await using BenchCluster cluster = await BenchCluster.StartAsync(Path.Combine(options.Directory, "get"), 1);
        NodeProcess node = cluster[1];
        LoadLine fill = new(node.Client, LoadVerb.Put, "consume")
        {
            Connections = PutRate.Connections, Depth = PutRate.Deep, Bytes = EntryBytes, Time = options.Time * 3, WarmUp = TimeSpan.Zero,
        };
        _ = await PutRate.PutAsync(node, node.Client, fill);
        await Task.Delay(options.Runs > 1 ? Rest : TimeSpan.Zero);
        LoadLine read = fill with { Connections = 1, Time = options.Time, WarmUp = TimeSpan.Zero };
        await ByBatchesAsync(options, table, read with { Verb = LoadVerb.Take, Depth = BatchesAhead });

        (ChildProcess process, IPEndPoint echo) = await OwnProgram.ServeAsync(EchoLine.Kestrel);
        await using ChildProcess server = process;
        await OneByOneAsync(options, table, echo, read with { Verb = LoadVerb.Fetch, Depth = EntriesAhead });
        await OneByOneAsync(options, table, echo, read with { Verb = LoadVerb.Get, Depth = EntriesAhead, Time = options.Time / 2 });
        await GetBesideTakeAsync(options, table, read with { Depth = EntriesAhead, Time = options.Time / 3 });
        await GetBesideTakeAsync(options, table, read with { Depth = 1, Time = options.Time / 3 });
    }

    /// <summary>What decision 0017 rests on.</summary>
    private static async Task GetBesideTakeAsync(BenchOptions options, GoalTable table, LoadLine read)
    {
        List<(double Take, double Get)> runs = await Series.MeasureAsync(options.Runs, async _ =>
            ((await OwnProgram.LoadAsync(read with { Verb = LoadVerb.TakeOne })).EntriesPerSecond,
                (await OwnProgram.LoadAsync(read with { Verb = LoadVerb.Get })).EntriesPerSecond));
        table.Line(
            $"one node, TAKE of one entry, {EntryBytes} B, one connection x {read.Depth}", $"{runs.Select(run => run.Take).Median():N0}/s",
            $"{runs.Select(run => run.Get).Median():N0}/s: GET", runs.Select(run => run.Take / run.Get).Median());
    }

    private static async Task ByBatchesAsync(BenchOptions options, GoalTable table, LoadLine take)
    {
        (ChildProcess process, IPEndPoint bulk) = await OwnProgram.ServeAsync(EchoLine.Bulk);
        await using ChildProcess server = process;
        for (int i = 0; i < WarmUps && options.Runs > 1; i++)
        {
            _ = await OwnProgram.LoadAsync(take with { Group = $"warm-up-{i}" });
        }

        List<(double Taken, double Loopback)> runs = await Series.MeasureAsync(options.Runs, async run =>
        {
            LoadFigures loopback = await OwnProgram.LoadAsync(take with { Address = bulk });
            LoadFigures taken = await OwnProgram.LoadAsync(take with { Group = $"group-{run}" });
            return (taken.BytesPerSecond, loopback.BytesPerSecond);
        });
        double limit = runs.Select(run => run.Loopback).Median();
        table.Line(
            $"one node, TAKE by batches, {EntryBytes} B entries, one connection", $"{runs.Select(run => run.Taken).Median() / 1e9:N2} GB/s",
            $"{Math.Min(limit, WantedBytes) / 1e9:N2} GB/s, and the loopback {limit / 1e9:N2}",
            runs.Select(run => run.Taken / Math.Min(run.Loopback, WantedBytes)).Median(), Goal.AtLeast(1));
    }

    private static async Task OneByOneAsync(BenchOptions options, GoalTable table, IPEndPoint echo, LoadLine read)
    {
        List<(double Read, double Echo)> runs = await Series.MeasureAsync(options.Runs, async _ =>
            ((await OwnProgram.LoadAsync(read)).AnswersPerSecond,
                (await OwnProgram.LoadAsync(read with { Address = echo })).AnswersPerSecond));
        table.Line(
            $"one node, {read.Verb.ToString().ToUpperInvariant()}, {EntryBytes} B, one connection x {read.Depth}",
            $"{runs.Select(run => run.Read).Median():N0}/s",
            $"{runs.Select(run => run.Echo).Median():N0}/s: echo of the request", runs.Select(run => run.Read / run.Echo).Median());
    }
}
