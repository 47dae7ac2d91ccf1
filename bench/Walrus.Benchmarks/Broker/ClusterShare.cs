using Walrus.Benchmarks.Broker.Load;
using Walrus.Benchmarks.Cluster;

namespace Walrus.Benchmarks.Broker;

/// <summary>Durable PUTs to three nodes, acknowledged by a quorum, held against those to one node of the same machine.</summary>
internal static class ClusterShare
{
    public static async Task MeasureAsync(BenchOptions options, GoalTable table)
    {
        await using BenchCluster one = await BenchCluster.StartAsync(Path.Combine(options.Directory, "one"), 1);
        await using BenchCluster three = await BenchCluster.StartAsync(Path.Combine(options.Directory, "three"), 3);
        foreach (int depth in new[] { 1, PutRate.Deep })
        {
            List<(double Three, double One)> runs = await Series.MeasureAsync(options.Runs, async run =>
            {
                string name = $"share{depth}-{run}";
                return ((await PutAsync(three, options, name, depth, 0)).AnswersPerSecond,
                    (await PutAsync(one, options, name, depth, 0)).AnswersPerSecond);
            });
            table.Line(
                $"three nodes, PUT durable on a quorum, {PutRate.Connections} connections x {depth}",
                $"{runs.Select(run => run.Three).Median():N0}/s",
                $"{runs.Select(run => run.One).Median():N0}/s: one node",
                runs.Select(run => run.Three / run.One).Median(),
                Goal.AtLeast(0.4));
        }
    }

    /// <summary>PUTs of a cluster to a topic that is made for them, sent to its leader.</summary>
    public static async Task<LoadFigures> PutAsync(BenchCluster cluster, BenchOptions options, string name, int depth, double rate)
    {
        string topic = LoadLine.TopicName(name, 0);
        await using (Client.WalrusClient client = cluster[1].Connect())
        {
            await client.RegisterAsync(topic);
            await client.PutAsync(topic, "its leader is there now");
        }

        int leader = await cluster.LeaderAsync(topic, 1);
        return await OwnProgram.LoadAsync(new LoadLine(cluster[leader].Client, LoadVerb.Put, name)
        {
            Connections = PutRate.Connections, Depth = depth, Bytes = PutRate.EntryBytes, Time = options.Time, Rate = rate,
        });
    }
}
