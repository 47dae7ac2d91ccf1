using System.Diagnostics;
using Walrus.Benchmarks.Broker.Load;
using Walrus.Benchmarks.Cluster;
using Walrus.Client;
using Walrus.Testing.Processes;

namespace Walrus.Benchmarks.Broker;

/// <summary>
/// Nodes of this build against those of an earlier one (<c>--older</c>). Both run all the time, and take turns under the same load.
/// </summary>
/// <remarks>Each kind of load is a part of its own, so that it can have the many runs that a small difference needs.</remarks>
internal sealed class BesideOlder(BenchOptions options, GoalTable table, BenchCluster newer, BenchCluster older)
{
    private const int ManyTopics = 1_000;
    private const int ReadBytes = 1_000;

    public static async Task MeasureAsync(BenchOptions options, GoalTable table)
    {
        if (HasOlder(options, table))
        {
            await StartAsync(options, table);
            await WithAsync(options, table, 1, "each", static both => both.ReadsAsync());
        }
    }

    public static Task MeasureDurableAsync(BenchOptions options, GoalTable table) =>
        HasOlder(options, table) ? WithAsync(options, table, 1, "each", static both => both.DurableAsync()) : Task.CompletedTask;

    public static Task MeasureAfterBurstAsync(BenchOptions options, GoalTable table) =>
        HasOlder(options, table) ? WithAsync(options, table, 1, "each", static both => both.AfterBurstAsync()) : Task.CompletedTask;

    public static Task MeasureForwardedAsync(BenchOptions options, GoalTable table) =>
        HasOlder(options, table) ? WithAsync(options, table, 3, "each", static both => both.ForwardedAsync()) : Task.CompletedTask;

    public static Task MeasureTopicsAsync(BenchOptions options, GoalTable table) =>
        HasOlder(options, table) ? WithAsync(options, table, 1, "none", static both => both.ManyTopicsAsync()) : Task.CompletedTask;

    public static Task MeasureProduceAsync(BenchOptions options, GoalTable table) =>
        HasOlder(options, table) ? WithAsync(options, table, 1, "none", static both => both.BatchesAsync()) : Task.CompletedTask;

    private static bool HasOlder(BenchOptions options, GoalTable table)
    {
        if (options.OlderProgram is null)
        {
            table.Note("the comparison with an earlier build is left out: name its walrus with --older");
        }

        return options.OlderProgram is not null;
    }

    private static async Task WithAsync(BenchOptions options, GoalTable table, int nodes, string fsync, Func<BesideOlder, Task> measure)
    {
        string directory = Path.Combine(options.Directory, "beside");
        await using (BenchCluster newer =
            await BenchCluster.StartAsync(Path.Combine(directory, "newer"), nodes, settings => settings with { Fsync = fsync }))
        await using (BenchCluster older = await BenchCluster.StartAsync(
            Path.Combine(directory, "older"), nodes, settings => settings with { Fsync = fsync, Program = options.OlderProgram }))
        {
            await measure(new BesideOlder(options, table, newer, older));
        }

        Directory.Delete(directory, recursive: true);
    }

    private static async Task StartAsync(BenchOptions options, GoalTable table)
    {
        List<(double Newer, double Older)> runs = await Series.MeasureAsync(
            options.Runs * 2, async _ => (await SecondsAsync(program: null), await SecondsAsync(options.OlderProgram)));
        table.Line(
            "one node, from start to ready, empty store",
            $"{runs.Select(static run => run.Newer).Median():N2} s",
            $"{runs.Select(static run => run.Older).Median():N2} s: the older build",
            runs.Select(static run => run.Newer / run.Older).Median(), Goal.AtMost(1));

        async Task<double> SecondsAsync(string? program)
        {
            long began = Stopwatch.GetTimestamp();
            await using NodeProcess node = await NodeProcess.StartAsync(
                new NodeSettings(Path.Combine(options.Directory, Guid.NewGuid().ToString("N"))) { Program = program });
            return Stopwatch.GetElapsedTime(began).TotalSeconds;
        }
    }

    private async Task DurableAsync()
    {
        await CompareAsync("fsync each, PUT, 64 x 1", cluster => PutAsync(cluster, 1, "single", depth: 1));
        await CompareAsync("fsync each, PUT, 64 x 64", cluster => PutAsync(cluster, 1, "deep", PutRate.Deep));
        await CompareAsync(
            $"fsync each, PUT, {ManyTopics:N0} topics, 64 x 16", cluster => PutAsync(cluster, 1, "many", depth: 16, ManyTopics));
    }

    private Task AfterBurstAsync() => CompareAsync("fsync each, PUT, 64 x 1, right after a burst", async cluster =>
    {
        _ = await CliProgram.ProduceAsync(cluster.Address(1), batch: 256, options.Time / 3);
        return await PutAsync(cluster, 1, "single", depth: 1);
    });

    private async Task ReadsAsync()
    {
        LoadLine Read(BenchCluster cluster, LoadVerb verb) =>
            new(cluster[1].Client, verb, "read") { Bytes = ReadBytes, Time = options.Time / 3, WarmUp = TimeSpan.Zero };
        foreach (BenchCluster cluster in new[] { newer, older })
        {
            _ = await PutRate.PutAsync(
                cluster[1],
                cluster[1].Client,
                Read(cluster, LoadVerb.Put) with { Connections = PutRate.Connections, Depth = PutRate.Deep, Time = options.Time * 3 });

            // Packs are written past the page cache. Without this pass, a run that gets further than the one before would measure the disk.
            _ = await OwnProgram.LoadAsync(Read(cluster, LoadVerb.Take) with { Depth = 8, Group = "first", Time = options.Time * 10 });
        }

        await CompareAsync(
            "GET, 1,000 B, one connection x 256",
            async cluster => (await OwnProgram.LoadAsync(Read(cluster, LoadVerb.Get) with { Depth = 256 })).AnswersPerSecond);
        await CompareAsync(
            "TAKE by batches, 1,000 B, entries",
            async cluster => (await OwnProgram.LoadAsync(
                Read(cluster, LoadVerb.Take) with { Depth = 8, Group = Guid.NewGuid().ToString("N") })).EntriesPerSecond);
    }

    private Task ManyTopicsAsync() =>
        CompareAsync($"fsync none, PUT, {ManyTopics:N0} topics, 64 x 16", cluster => PutAsync(cluster, 1, "many", depth: 16, ManyTopics));

    private async Task BatchesAsync()
    {
        string olderCli = Path.Combine(Path.GetDirectoryName(options.OlderProgram)!, "walrus-cli");
        await ProduceAsync(batch: 64, olderCli, wanted: 1);
        await ProduceAsync(batch: 256, olderCli, wanted: 2);
        await ProduceAsync(batch: 256, olderCli: null, wanted: 1);
    }

    /// <summary>
    /// Client and node share the cores, so both count. Without <paramref name="olderCli"/> this build's client loads both nodes.
    /// </summary>
    private async Task ProduceAsync(int batch, string? olderCli, double wanted)
    {
        List<(BenchCluster Of, double P99)> latencies = [];
        await CompareAsync(
            $"fsync none, PRODUCE, {batch} x {CliProgram.ProducedBytes} B, {(olderCli is null ? "this client" : "own clients")}, entries",
            async cluster =>
            {
                (double rate, double p99) =
                    await CliProgram.ProduceAsync(cluster.Address(1), batch, options.Time, cluster == older ? olderCli : null);
                latencies.Add((cluster, p99));
                return rate;
            }, wanted);
        table.Note($"99th percentile {P99Of(newer):N1} ms, the older build's {P99Of(older):N1} ms");

        double P99Of(BenchCluster cluster) => latencies.Where(run => run.Of == cluster).Select(static run => run.P99).Median();
    }

    private Task ForwardedAsync() => CompareAsync("three nodes, PUT through a node that does not lead, 64 x 1", async cluster =>
    {
        string name = Guid.NewGuid().ToString("N");
        await RegisterAsync(cluster, name, topics: 1);
        int leader = await cluster.LeaderAsync(LoadLine.TopicName(name, 0), 1);
        return await PutAsync(cluster, cluster.Nodes.First(node => node != leader), name, depth: 1);
    });

    private async Task<double> PutAsync(BenchCluster cluster, int node, string name, int depth, int topics = 1)
    {
        await RegisterAsync(cluster, name, topics);
        return (await OwnProgram.LoadAsync(new LoadLine(cluster[node].Client, LoadVerb.Put, name)
        {
            Connections = PutRate.Connections, Depth = depth, Bytes = PutRate.EntryBytes, Topics = topics, Time = options.Time / 2,
        })).AnswersPerSecond;
    }

    private static async Task RegisterAsync(BenchCluster cluster, string name, int topics)
    {
        await using WalrusClient client = cluster[1].Connect();
        await Task.WhenAll(Enumerable.Range(0, topics).Select(topic => client.RegisterAsync(LoadLine.TopicName(name, topic))));
    }

    private Task CompareAsync(string what, Func<BenchCluster, Task<double>> rate, double wanted = 1) =>
        Turns.CompareAsync(table, options.Runs, what, newer, older, rate, wanted);
}
