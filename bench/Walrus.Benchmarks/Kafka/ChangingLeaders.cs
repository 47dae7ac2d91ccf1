using System.Globalization;
using Walrus.Benchmarks.Cluster;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Kafka.Traffic;

namespace Walrus.Benchmarks.Kafka;

/// <summary>
/// How long Kafka's clients wait when leaders change, on three nodes under a light and steady load. Fails when a promise of docs/kafka.md
/// is not kept.
/// </summary>
internal static class ChangingLeaders
{
    public const string Rollovers = "kafka-rollovers";
    public const string Kills = "kafka-kills";
    public const string Restarts = "kafka-restarts";

    private const int KillsDefault = 10;
    private static readonly TimeSpan RolloverEvery = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RolloverCostMax = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan KillEvery = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan DownFor = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan GapMax = TimeSpan.FromSeconds(3);

    /// <summary>librdkafka's default <c>reconnect.backoff.max.ms</c>. A client can avoid a restarted node for this long.</summary>
    private static readonly TimeSpan ReconnectBackoffMax = TimeSpan.FromSeconds(10);

    public static Task MeasureAsync(BenchOptions options) => options.What switch
    {
        Rollovers => RollOverAsync(options),
        Kills => KillAsync(options),
        Restarts => RestartAsync(options),
        _ => Task.CompletedTask,
    };

    /// <summary>Two clusters at the same time, so that both meet whatever else the machine does.</summary>
    private static async Task RollOverAsync(BenchOptions options)
    {
        await using TrafficCluster still =
            await TrafficCluster.StartAsync(Path.Combine(options.Directory, "still"), segmentEntries: int.MaxValue);
        await using TrafficCluster rolling =
            await TrafficCluster.StartAsync(Path.Combine(options.Directory, "rolling"), (int)(RolloverEvery / KafkaTraffic.Period));
        still.BeginMeasuring();
        await Task.Delay(options.Steady);
        TrafficFigures[][] figures =
            await Task.WhenAll(still.FinishAsync("without rollovers"), rolling.FinishAsync("a rollover of each partition every 2 s"));
        Demand(
            "Rollovers add to the 99th percentile",
            figures[1].Zip(figures[0], static (with, without) => with.AtShare(0.99) - without.AtShare(0.99)).Max(),
            RolloverCostMax);
    }

    private static async Task KillAsync(BenchOptions options)
    {
        await using TrafficCluster cluster = await TrafficCluster.StartAsync(options.Directory, segmentEntries: null);
        int kills = options.Kills ?? KillsDefault;
        for (int kill = 0; kill < kills; kill++)
        {
            Task turn = Task.Delay(KillEvery);
            int leader = await cluster.LeaderAsync(kill % KafkaTraffic.Partitions);
            await cluster.Nodes.KillAsync(leader);
            await cluster.ComeBackAsync(leader, DownFor);
            await turn;
        }

        DemandShortGaps(await cluster.FinishAsync($"a leader killed {kills} times"));
    }

    private static async Task RestartAsync(BenchOptions options)
    {
        await using TrafficCluster cluster = await TrafficCluster.StartAsync(options.Directory, segmentEntries: null);
        foreach (int node in Enumerable.Repeat(cluster.Nodes.Nodes, options.Runs).SelectMany(static round => round))
        {
            await cluster.Nodes.StopAsync(node);
            await cluster.ComeBackAsync(node, DownFor);
            await Task.Delay(ReconnectBackoffMax);
        }

        TrafficFigures[] figures = await cluster.FinishAsync($"{options.Runs} rolling restarts");
        DemandShortGaps(figures);
        if (figures.Any(static client => client.Departures > 0))
        {
            throw new InvalidOperationException("A member gave up its place in a rolling restart.");
        }
    }

    /// <summary>
    /// Of all producers, and of the consumers of Confluent.Kafka, which come first. How long those of kafkajs stand still when their
    /// coordinator goes is decided by its own timers.
    /// </summary>
    private static void DemandShortGaps(TrafficFigures[] figures) =>
        Demand(
            "The longest gap, without the consumers of kafkajs, is",
            figures.Select(static client => client.AcknowledgedGap).Append(figures[0].ReadGap).Max(),
            GapMax);

    private static void Demand(string what, TimeSpan measured, TimeSpan max)
    {
        string words = string.Create(
            CultureInfo.InvariantCulture,
            $"{what} {measured.TotalMilliseconds:F0} ms; at most {max.TotalMilliseconds:F0} ms are promised.");
        Console.WriteLine(measured <= max ? words : throw new TimeoutException(words));
    }

    /// <summary>Three nodes, with a topic and its traffic for each client library that is installed.</summary>
    private sealed class TrafficCluster(BenchCluster nodes) : IAsyncDisposable
    {
        private const string FirstTopic = "confluent";
        private const int WarmingEntries = 100;
        private const int SettlingEntries = 20;
        private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(100);

        private readonly List<KafkaTraffic> _traffic = [];

        public BenchCluster Nodes => nodes;

        /// <summary>
        /// With <paramref name="segmentEntries"/> the nodes look at the length of segments after each entry; without it they have their
        /// defaults.
        /// </summary>
        public static async Task<TrafficCluster> StartAsync(string directory, int? segmentEntries)
        {
            Dictionary<string, string> variables = segmentEntries is not { } entries ? [] : new(StringComparer.Ordinal)
            {
                ["WALRUS_MAX_SEGMENT_ENTRIES"] = entries.ToString(CultureInfo.InvariantCulture),
                ["WALRUS_MONITOR_CHECK_MS"] = KafkaTraffic.Period.TotalMilliseconds.ToString(CultureInfo.InvariantCulture),
            };
            TrafficCluster cluster = new(await BenchCluster.StartAsync(directory, 3, settings => settings with { Variables = variables }));
            try
            {
                await cluster.StartTrafficAsync();
                return cluster;
            }
            catch
            {
                await cluster.DisposeAsync();
                throw;
            }
        }

        public void BeginMeasuring() => _traffic.ForEach(static traffic => traffic.Ledger.BeginMeasuring());

        public async Task<int> LeaderAsync(int partition)
        {
            await using WalrusClient client = nodes[1].Connect();
            return (int)(await client.StateAsync(FirstTopic)).Partitions[partition].LeaderNode;
        }

        /// <summary>
        /// Starts a node again after a while, and waits until it has its copies and clients go on: one outage at a time is measured.
        /// </summary>
        public async Task ComeBackAsync(int node, TimeSpan after)
        {
            await Task.Delay(after);
            await nodes.StartAsync(node);
            await using WalrusClient client = nodes[node].Connect();
            while (await client.ClusterAsync() is var status
                && (status.UnderReplicatedSegments > 0 || status.Nodes.Any(static other => !other.IsLive)))
            {
                await Task.Delay(Look);
            }

            await Task.WhenAll(_traffic.Select(static traffic => traffic.FlowAsync(SettlingEntries)));
        }

        /// <summary>Prints a line for each client library.</summary>
        /// <exception cref="InvalidOperationException">An entry was lost or repeated, or a group lost a member.</exception>
        public async Task<TrafficFigures[]> FinishAsync(string what)
        {
            await Task.WhenAll(_traffic.Select(static traffic => traffic.FinishAsync()));
            await using WalrusClient client = nodes[1].Connect();
            Console.WriteLine(
                $"{what}, {(await client.ClusterAsync()).Segments} "
                    + $"segments{string.Concat(_traffic.Select(static traffic => $"\n  {traffic.Name,-16}{traffic.Ledger.Figures}"))}");
            return _traffic.Find(static traffic => traffic.Ledger.Faults.Count > 0) is { } failed
                ? throw new InvalidOperationException($"{failed.Name}: {string.Join('\n', failed.Ledger.Faults)}\n{failed.Log}")
                : [.. _traffic.Select(static traffic => traffic.Ledger.Figures)];
        }

        public async ValueTask DisposeAsync()
        {
            foreach (KafkaTraffic traffic in _traffic)
            {
                await traffic.DisposeAsync();
            }

            await nodes.DisposeAsync();
        }

        private async Task StartTrafficAsync()
        {
            string servers = string.Join(',', nodes.Nodes.Select(nodes.Address));
            await using WalrusClient client = nodes[1].Connect();
            await client.RegisterAsync(FirstTopic, KafkaTraffic.Partitions);
            _traffic.Add(new ConfluentTraffic(servers, FirstTopic));
            if (InstalledClients.KafkaJsMissing is { } missing)
            {
                Console.WriteLine(missing);
            }
            else
            {
                await client.RegisterAsync("kafkajs", KafkaTraffic.Partitions);
                _traffic.Add(new KafkaJsTraffic(servers, "kafkajs"));
            }

            await Task.WhenAll(_traffic.Select(static traffic => traffic.FlowAsync(WarmingEntries)));
            BeginMeasuring();
        }
    }
}
