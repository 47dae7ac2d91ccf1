using System.Text.Json.Nodes;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Walrus.Client;

namespace Walrus.Broker.Tests;

public sealed class ZoneTests
{
    [Theory]
    [InlineData("")]
    [InlineData("zone a")]
    public async Task Start_WithAnInvalidRack_NamesTheOption(string rack) =>
        (await Should.ThrowAsync<ArgumentException>(() => WalrusBroker.StartAsync(new() { Rack = rack }))).Message.ShouldContain("Rack");

    [Fact]
    public async Task Consumer_WithClientRack_FetchesFromAFollowerInItsZone()
    {
        await using WalrusBroker first = await WalrusBroker.StartAsync(new() { Rack = "a" });
        await using WalrusBroker second = await WalrusBroker.StartAsync(new() { Rack = "b", NodeId = 2, Join = first.NodeAddress });
        using IAdminClient admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = first.BootstrapServers }).Build();
        await Wait.UntilAsync(async () =>
            string.Concat((await admin.DescribeClusterAsync()).Nodes.OrderBy(node => node.Id).Select(node => node.Rack)) == "ab");
        ConfigResource broker = new() { Type = ResourceType.Broker, Name = "1" };
        (await admin.DescribeConfigsAsync([broker]))[0].Entries["broker.rack"].Value.ShouldBe("a");
        await using WalrusClient client = new(new WalrusClientOptions { Address = second.Address });

        // The first broker may still lead all internal partitions, and then gets none of a small topic.
        await client.CreateTopicAsync("orders", partitions: 24);

        bool isInZone = false;
        ConsumerConfig config = new() { BootstrapServers = first.Address, GroupId = "g", ClientRack = "b", StatisticsIntervalMs = 50 };
        using IConsumer<Ignore, string> consumer = new ConsumerBuilder<Ignore, string>(config)
            .SetStatisticsHandler((_, json) => isInZone = CountRedirected(json, to: 2) > 0)
            .Build();
        consumer.Assign(Enumerable.Range(0, 24).Select(partition => new TopicPartitionOffset("orders", partition, 0)));

        await Wait.UntilAsync(() => consumer.Consume(TimeSpan.Zero) is null && isInZone);
        await client.PutAsync("orders", "record");
        await Wait.UntilAsync(() => consumer.Consume(TimeSpan.Zero)?.Message.Value == "record");
    }

    private static int CountRedirected(string statistics, int to) => JsonNode.Parse(statistics)!["topics"]?["orders"]?["partitions"]
        ?.AsObject().Count(partition => (int)partition.Value!["broker"]! == to && (int)partition.Value["leader"]! != to) ?? 0;
}
