using Walrus.Broker.Tests.Compaction;
using Walrus.Client;

namespace Walrus.Broker.Tests;

public sealed class EmbeddedMetricsTests
{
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

            series.Where(name => name.Split('_')[1] is "storage" or "node").ShouldBeUnique();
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
}
