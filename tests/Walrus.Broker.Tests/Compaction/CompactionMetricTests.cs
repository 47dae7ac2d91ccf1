using Walrus.Client;
using static Walrus.Broker.Tests.Compaction.Table;

namespace Walrus.Broker.Tests.Compaction;

public sealed class CompactionMetricTests
{
    [Fact]
    public async Task Pass_OnAFullDisk_WaitsAndReportsIt_ThenRuns()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(new WalrusBrokerOptions { HttpPort = 0 }, nodes: 1);
        await using WalrusClient client = Connect(cluster.AddressOf(1));
        using HttpClient http = new() { BaseAddress = cluster.HttpAddressOf(1) };
        await client.CreateTableAsync("min.compaction.lag.ms=3600000");
        await client.WriteAsync("a=1", "a=2");
        await client.CompactTopicAsync(Topic);
        await client.WaitForAsync(static partition => partition.Segments.Count > 1);

        cluster.FillDisk(1);
        await client.ConfigureAsync(Topic, new Protocol.SettingsPatch().WithConfig("min.compaction.lag.ms", "0"));
        await Wait.UntilAsync(async () => (await http.GetStringAsync("metrics")).Split('\n')
            .Any(static line =>
                line.StartsWith("walrus_compaction_blocked", StringComparison.Ordinal) && line.EndsWith(" 1", StringComparison.Ordinal)));

        (await client.ScanAsync()).ShouldBe(["0:a=1", "1:a=2"]);
        cluster.EmptyDisk(1);
        await client.CompactAsync();
        (await client.ScanAsync()).ShouldBe(["1:a=2"]);
    }
}
