using System.Text;
using Walrus.Benchmarks.Broker.Load;
using Walrus.Benchmarks.Cluster;
using Walrus.Benchmarks.Kafka;
using Walrus.Client;

namespace Walrus.Benchmarks.Broker;

/// <summary>
/// The node's processor time for an entry of a user with grants, against that of a client that is not checked. One process serves both
/// while access is open: two processes differ by more than grants cost, because each compiles its code in its own way.
/// </summary>
internal static class GrantsCost
{
    private const int Pairs = 20;
    private const string User = "shop";
    private const string Name = "grants";
    private const int EntryBytes = 100;

    public static async Task MeasureAsync(BenchOptions options, GoalTable table)
    {
        await using BenchCluster cluster =
            await BenchCluster.StartAsync(Path.Combine(options.Directory, Name), 1, static settings => settings with { Fsync = "200ms" });
        string address = cluster.Address(1);
        string password = (await CliProgram.RunAsync(address, TimeSpan.Zero, "users", "create", User, "--generate")).Split('\n')[0];
        _ = await CliProgram.RunAsync(address, TimeSpan.Zero, "grants", "add", User, "produce", Name + "*");

        LoadLine put = new(cluster[1].Client, LoadVerb.Put, Name)
        {
            Connections = 8,
            Depth = PutRate.Deep,
            Bytes = EntryBytes,
            Time = options.Time / 2,
            WarmUp = TimeSpan.Zero,
        };
        string login = $"AUTH PLAIN {Convert.ToBase64String(Encoding.UTF8.GetBytes($"\0{User}\0{password}"))}";
        await CompareAsync(
            cluster, table, "PUT", async isUser => (await OwnProgram.LoadAsync(put with { First = isUser ? login : "" })).Answers);
        if (PerformanceTool.Find(options.PerformanceTool) is not { } tool)
        {
            table.Note("Kafka's Produce is left out: there is no rdkafka_performance on PATH or at --rdkafka");
            return;
        }

        string[] sasl =
            ["security.protocol=SASL_PLAINTEXT", "sasl.mechanism=SCRAM-SHA-256", $"sasl.username={User}", $"sasl.password={password}"];
        await CompareAsync(
            cluster,
            table,
            "Kafka's Produce",
            async isUser => (await tool.ProduceAsync(
                address, LoadLine.TopicName(Name, 0), EntryBytes, "1", options.Time / 2, isUser ? sasl : [])).Messages);
    }

    /// <summary>Each of the two goes first in half of the pairs. <paramref name="load"/> gives the entries that it stored.</summary>
    private static async Task CompareAsync(BenchCluster cluster, GoalTable table, string what, Func<bool, Task<double>> load)
    {
        await using WalrusClient client = cluster[1].Connect();
        List<(double User, double Open)> pairs = await Series.MeasureAsync(Pairs, async pair =>
        {
            bool isUserFirst = pair % 2 == 0;
            double first = await MicrosecondsAsync(isUserFirst);
            double second = await MicrosecondsAsync(!isUserFirst);
            return isUserFirst ? (first, second) : (second, first);
        });
        double[] ratios = [.. pairs.Select(static pair => pair.User / pair.Open).Order()];
        table.Line(
            $"one node, {what} of {EntryBytes} B with grants, processor time", $"{pairs.Select(static pair => pair.User).Median():N3} us",
            $"{pairs.Select(static pair => pair.Open).Median():N3} us: not checked", ratios.Median(), Goal.AtMost(1.03));
        table.Note(
            $"{Pairs} pairs; quartiles of their ratios {ratios[Pairs / 4]:N3} and {ratios[(Pairs * 3 / 4) - 1]:N3}, "
                + $"median {ratios.Median():N3}");

        async Task<double> MicrosecondsAsync(bool isUser)
        {
            await client.RegisterAsync(LoadLine.TopicName(Name, 0));
            TimeSpan before = cluster.ProcessorTime;
            double entries = await load(isUser);
            TimeSpan used = cluster.ProcessorTime - before;
            await client.DeleteAsync(LoadLine.TopicName(Name, 0));
            return used.TotalMicroseconds / entries;
        }
    }
}
