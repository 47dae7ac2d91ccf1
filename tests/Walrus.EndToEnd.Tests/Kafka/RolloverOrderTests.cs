using System.Text.Json.Nodes;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.EndToEnd.Tests.Kafka.Recorded;

namespace Walrus.EndToEnd.Tests.Kafka;

/// <summary>A producer without idempotence pipelines its requests while segments roll over.</summary>
[Trait("Run", "long")]
[Trait("Part", "kafka")]
public sealed class RolloverOrderTests
{
    private const string Topic = "orders";
    private const int InFlight = 50;
    private const int Segments = 40;

    [Fact]
    public async Task Produce_AtTheLeaderAndThroughAnotherNode_KeepsTheOrderAndTheLeader()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3, settings => settings with { SegmentEntries = 4 * InFlight });
        int leader = (await cluster.CreateKafkaTopicAsync(Topic, partitions: 1, replicas: 3))[0];
        await using WalrusClient admin = cluster[leader].Connect();
        using KafkaLine direct = await KafkaLine.ConnectAsync(cluster[leader].Client);
        using KafkaLine forwarded = await KafkaLine.ConnectAsync(cluster[(leader % 3) + 1].Client);

        while ((await admin.StateAsync(Topic)).Partitions[0] is { CurrentSegment: < Segments } partition)
        {
            partition.LeaderNode.ShouldBe(leader);
            foreach (long[] offsets in await Task.WhenAll(ProduceAsync(direct), ProduceAsync(forwarded)))
            {
                offsets.ShouldBeInOrder();
            }
        }
    }

    private static async Task<long[]> ProduceAsync(KafkaLine line)
    {
        const string Request = """{"acks":1,"topics":[{"name":"orders","partitions":[{"records":{"records":[{"v":"x"}]}}]}]}""";
        for (int i = 0; i < InFlight; i++)
        {
            await line.SendAsync("Produce", 9, JsonNode.Parse(Request)!.AsObject());
        }

        long[] offsets = new long[InFlight];
        for (int i = 0; i < InFlight; i++)
        {
            JsonNode response = (await line.ReceivePartitionsAsync())[0];
            response.Number("error").ShouldBe(0);
            offsets[i] = response.Number("base");
        }

        return offsets;
    }
}
