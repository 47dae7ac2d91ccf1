using System.Globalization;
using Confluent.Kafka;
using Walrus.Broker.Tests.Compaction;
using Walrus.Client;

namespace Walrus.Broker.Tests;

public sealed class EmbeddedMetricsTests
{
    [Theory]
    [InlineData(Acks.All)]
    [InlineData(Acks.None)]
    public async Task KafkaProduce_ThatIsRejected_CountsAsAnError(Acks acks)
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { HttpPort = 0 });
        await using WalrusClient client = Table.Connect(broker.Address);
        await client.CreateTopicAsync("orders", settings: new Protocol.SettingsPatch().WithConfig("max.message.bytes", "200"));
        using IProducer<Null, byte[]> producer =
            new ProducerBuilder<Null, byte[]>(new ProducerConfig { BootstrapServers = broker.Address, Acks = acks }).Build();

        await producer.ProduceAsync("orders", new() { Value = [1] });
        producer.Produce("orders", new() { Value = new byte[300] });

        await UntilSeriesAsync(broker.HttpAddress!, """walrus_node_requests_total{command="kafka.Produce",outcome="error"} 1""");
        await UntilSeriesAsync(broker.HttpAddress!, """walrus_node_requests_total{command="kafka.Produce",outcome="ok"} 1""");
    }

    [Fact]
    public async Task TopicRecords_AfterALeaderMoves_StayWithTheNodeThatCommittedThem()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(new WalrusBrokerOptions { HttpPort = 0 }, nodes: 2);
        await using WalrusClient client = Table.Connect(cluster.AddressOf(1));
        await client.CreateTopicAsync("orders");
        await client.PutBatchAsync("orders", ["one"u8.ToArray(), "two"u8.ToArray()]);
        long[] before = await UntilCountedAsync(cluster, total: 2);
        before.ShouldBe([0, 2], ignoreOrder: true);

        await cluster.MoveLeaderAsync("orders");

        // A new cluster balances its leaders, so either node may lead by now.
        (await CountOrdersAsync(cluster)).ShouldBe(before);
        await client.PutAsync("orders", "three");
        long[] after = await UntilCountedAsync(cluster, total: 3);
        long[] added = [after[0] - before[0], after[1] - before[1]];
        added.ShouldBe([0, 1], ignoreOrder: true);
    }

    [Fact]
    public async Task Metrics_OfTwoNodesInOneProcess_HaveOnlyTheirOwnSeries()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(new WalrusBrokerOptions { HttpPort = 0 }, nodes: 2);
        await using WalrusClient client = new(new WalrusClientOptions { Address = cluster.AddressOf(1) });
        await client.CreateTopicAsync("orders");
        await client.PutAsync("orders", "record");
        using HttpClient http = new();

        foreach (int node in (int[])[1, 2])
        {
            string text = await http.GetStringAsync(new Uri(cluster.HttpAddressOf(node), "metrics"));
            string[] series = [.. text.Split('\n').Where(line => line.StartsWith('w')).Select(line => line[..line.LastIndexOf(' ')])];

            series.ShouldBeUnique();
            series.ShouldContain("walrus_storage_appends_total");
            series.ShouldContain("walrus_raft_persist_duration_seconds_count");
            series.ShouldContain("walrus_compaction_blocked");
            series.Contains("""walrus_node_requests_total{command="PUT",outcome="ok"}""").ShouldBe(node == 1);
        }
    }

    [Fact]
    public async Task Metrics_OfTwoBrokersWithTheSameNodeId_CountOnlyTheirOwnCompaction()
    {
        await using WalrusBroker idle = await WalrusBroker.StartAsync(new() { HttpPort = 0 });
        await using WalrusBroker busy = await WalrusBroker.StartAsync(new() { HttpPort = 0 });
        await using WalrusClient client = Table.Connect(busy.Address);
        await client.CreateTableAsync();
        await client.WriteAsync("a=1", "a=2");
        using HttpClient http = new();

        await client.CompactAsync();

        await Wait.UntilAsync(async () => (await MetricsAsync(busy)).Contains("walrus_compaction_removed_total 1"));
        (await MetricsAsync(idle)).ShouldContain("walrus_compaction_removed_total 0");

        async Task<string[]> MetricsAsync(WalrusBroker broker) =>
            (await http.GetStringAsync(new Uri(broker.HttpAddress!, "metrics"))).Split('\n');
    }

    private static async Task<long[]> UntilCountedAsync(WalrusCluster cluster, long total)
    {
        await Wait.UntilAsync(async () => (await CountOrdersAsync(cluster)).Sum() >= total);
        return await CountOrdersAsync(cluster);
    }

    /// <summary>Returns the records of the topic <c>orders</c> that each of two nodes has counted.</summary>
    private static async Task<long[]> CountOrdersAsync(WalrusCluster cluster)
    {
        const string Series = """walrus_topic_records_total{topic="orders"} """;
        using HttpClient http = new();
        long[] counts = new long[2];
        for (int node = 1; node <= counts.Length; node++)
        {
            string text = await http.GetStringAsync(new Uri(cluster.HttpAddressOf(node), "metrics"));
            string? line = text.Split('\n').SingleOrDefault(static line => line.StartsWith(Series, StringComparison.Ordinal));
            counts[node - 1] = line is null ? 0 : long.Parse(line[Series.Length..], CultureInfo.InvariantCulture);
        }

        return counts;
    }

    private static async Task UntilSeriesAsync(Uri node, string line)
    {
        using HttpClient http = new() { BaseAddress = node };
        await Wait.UntilAsync(async () => (await http.GetStringAsync("metrics")).Split('\n').Contains(line));
    }
}
