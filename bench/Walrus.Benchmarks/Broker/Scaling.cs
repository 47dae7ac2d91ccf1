using Walrus.Benchmarks.Broker.Load;
using Walrus.Benchmarks.Cluster;
using Walrus.Client;
using Walrus.Testing.Processes;

namespace Walrus.Benchmarks.Broker;

/// <summary>
/// The same PUTs over more and more topics, and over more and more partitions of one: each step is held against the one before it.
/// </summary>
internal static class Scaling
{
    private const int Depth = 16;
    private const double Kept = 2.0 / 3;
    private static readonly (int Topics, int Partitions)[] OverTopics = [(1, 1), (10, 1), (100, 1), (1_000, 1)];
    private static readonly (int Topics, int Partitions)[] OverPartitions = [(1, 1), (1, 4), (1, 16)];

    public static async Task MeasureAsync(BenchOptions options, GoalTable table)
    {
        await using BenchCluster cluster = await BenchCluster.StartAsync(Path.Combine(options.Directory, "scale"), 1);
        foreach ((int Topics, int Partitions)[] steps in new[] { OverTopics, OverPartitions })
        {
            List<double[]> runs = await Series.MeasureAsync(options.Runs, async run =>
            {
                double[] rates = new double[steps.Length];
                for (int i = 0; i < steps.Length; i++)
                {
                    rates[i] = await PutAsync(cluster[1], options, steps[i]);
                }

                return rates;
            });
            for (int i = 1; i < steps.Length; i++)
            {
                int step = i;
                table.Line(
                    $"one node, PUT durable, {Text(steps[i])}", $"{runs.Select(run => run[step]).Median():N0}/s",
                    $"{runs.Select(run => run[step - 1]).Median():N0}/s: {Text(steps[i - 1])}",
                    runs.Select(run => run[step] / run[step - 1]).Median(),
                    Goal.AtLeast(Kept));
            }
        }
    }

    private static string Text((int Topics, int Partitions) step) => $"{step.Topics:N0} topic(s) x {step.Partitions} partition(s)";

    private static async Task<double> PutAsync(NodeProcess node, BenchOptions options, (int Topics, int Partitions) step)
    {
        string name = $"scale-{step.Topics}-{step.Partitions}";
        await using (WalrusClient client = node.Connect())
        {
            // Topics that are there already stay as they are.
            await Parallel.ForEachAsync(
                Enumerable.Range(0, step.Topics),
                new ParallelOptions { MaxDegreeOfParallelism = PutRate.Connections },
                async (topic, stop) => await client.RegisterAsync(LoadLine.TopicName(name, topic), step.Partitions, stop));
        }

        return (await OwnProgram.LoadAsync(new LoadLine(node.Client, LoadVerb.Put, name)
        {
            Connections = PutRate.Connections, Depth = Depth, Bytes = PutRate.EntryBytes, Topics = step.Topics, Time = options.Time,
        })).AnswersPerSecond;
    }
}
