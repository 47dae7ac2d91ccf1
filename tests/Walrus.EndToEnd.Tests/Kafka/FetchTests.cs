using System.Text.Json.Nodes;
using Confluent.Kafka;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.EndToEnd.Tests.Kafka.Recorded;

namespace Walrus.EndToEnd.Tests.Kafka;

/// <summary>
/// While leaders are gone, a Fetch says nothing that makes a consumer give up its position. Each test waits for a read to give up, which
/// takes seconds.
/// </summary>
[Trait("Run", "long")]
[Trait("Part", "kafka")]
public sealed class FetchTests
{
    private const string Topic = "orders";
    private const int Plenty = 1_000_000;

    [Fact]
    public async Task Fetch_ThatIsFullWhileNoLeaderCanTellTheEnd_DoesNotSayOutOfRange()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        int[] leaders = await cluster.CreateKafkaTopicAsync(Topic, partitions: 6, replicas: 3);
        using KafkaLine line = await KafkaLine.ConnectAsync(cluster[leaders[0]].Client);
        await line.ProduceAsync(Topic, 0);
        await line.ProduceAsync(Topic, 1);
        await cluster.KillAsync([.. cluster.Running.Where(node => node != leaders[0])]);

        await line.SendFetchAsync(Topic, bytesMax: 1, (0, 0), (1, 1));
        JsonNode[] partitions = await line.ReceivePartitionsAsync();

        partitions.Length.ShouldBe(2);
        partitions.ShouldAllBe(partition => partition.Number("error") == (long)ErrorCode.NotLeaderForPartition);
    }

    /// <summary>
    /// With the epoch of the segment before, a consumer would be told later that this epoch ended before its position, and would go back.
    /// </summary>
    [Fact]
    public async Task Fetch_ThatWaitedOverARollover_GivesEntriesWithTheEpochOfTheirSegment()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3, settings => settings with { SegmentEntries = Plenty });
        int[] leaders = await cluster.CreateKafkaTopicAsync(Topic, partitions: 6, replicas: 1);
        int other = Array.FindIndex(leaders, leader => leader != leaders[0]);
        using KafkaLine consumer = await KafkaLine.ConnectAsync(cluster[leaders[other]].Client);
        using KafkaLine producer = await KafkaLine.ConnectAsync(cluster[leaders[other]].Client);
        await using WalrusClient admin = cluster[leaders[other]].Connect();
        await producer.ProduceAsync(Topic, other);

        // The only copy of partition 0 is gone: the Fetch waits for it, and comes to the other afterwards.
        await cluster.KillAsync(leaders[0]);
        await consumer.SendFetchAsync(Topic, Plenty, (0, 0), (other, 1));
        await Wait.UntilAsync(
            async () =>
            {
                await admin.DrainNodeAsync(leaders[other]);
                return (await admin.StateAsync(Topic)).Partitions[other].LeaderNode != leaders[other];
            },
            "the partition has a new leader",
            () => cluster.Logs);
        await producer.ProduceAsync(Topic, other);
        JsonArray batches = (await consumer.ReceivePartitionsAsync())[1]["records"]!.AsArray();

        // On a slow machine the Fetch has given up before the entry came.
        await consumer.SendFetchAsync(Topic, Plenty, (other, 1));
        long epoch = (await consumer.ReceivePartitionsAsync())[0]["records"]![0]!.Number("leaderEpoch");
        epoch.ShouldBeGreaterThan(0);
        batches.ShouldAllBe(batch => batch!.Number("leaderEpoch") == epoch);
    }

    /// <summary>A Fetch may overtake the question. librdkafka compares the answer with where it is by then, and would go back.</summary>
    [Theory]
    [InlineData("librdkafka", ErrorCode.FencedLeaderEpoch)]
    [InlineData("confluent-kafka-dotnet", ErrorCode.FencedLeaderEpoch)]
    [InlineData("kgo", ErrorCode.NoError)]
    [InlineData("apache-kafka-java", ErrorCode.NoError)]
    public async Task EndOfAnEpoch_WithEntriesBehindIt_IsRejectedOnceForLibrdkafkaOnly(string software, ErrorCode firstError)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1, settings => settings with { SegmentEntries = Plenty });
        await cluster.CreateKafkaTopicAsync(Topic, partitions: 6, replicas: 1);
        using (KafkaLine producer = await KafkaLine.ConnectAsync(cluster[1].Client))
        {
            await producer.ProduceAsync(Topic, 0);
        }

        // A failover ends the epoch, so the consumer needs its exact end offset.
        await cluster.KillAsync(1);
        await cluster.RestartAsync(1);
        using KafkaLine line = await ConnectAsync(cluster, software);
        await Wait.UntilAsync(async () => (await line.FindEpochEndAsync(Topic, 0, epoch: 1, currentEpoch: -1)).Number("end") == 1);
        JsonNode withNothingBehind = await line.FindEpochEndAsync(Topic, 0, epoch: 0, currentEpoch: 1);
        await line.ProduceAsync(Topic, 0);

        JsonNode ofATool = await line.FindEpochEndAsync(Topic, 0, epoch: 0, currentEpoch: -1);
        JsonNode first = await line.FindEpochEndAsync(Topic, 0, epoch: 0, currentEpoch: 1);
        JsonNode second = await line.FindEpochEndAsync(Topic, 0, epoch: 0, currentEpoch: 1);

        first.Number("error").ShouldBe((long)firstError);
        new[] { withNothingBehind, ofATool, second }.ShouldAllBe(answer => answer.Number("error") == 0 && answer.Number("end") == 1);
    }

    [Theory]
    [InlineData("librdkafka", long.MaxValue, long.MaxValue)]
    [InlineData("apache-kafka-java", 1, 2)]
    public async Task EndOfAnEpoch_WithoutAFailover_CannotRewindLibrdkafka(string software, long firstEnd, long laterEnd)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2);
        await cluster.CreateKafkaTopicAsync(Topic, partitions: 1, replicas: 1);
        using KafkaLine line = await ConnectAsync(cluster, software);
        await using WalrusClient client = cluster[1].Connect();
        long leader = (await client.StateAsync(Topic)).Partitions[0].LeaderNode;
        await line.ProduceAsync(Topic, 0);
        await cluster.DrainLeaderAsync(Topic, leader);
        await line.ProduceAsync(Topic, 0);
        await client.UndrainNodeAsync(leader);
        await cluster.DrainLeaderAsync(Topic, leader == 1 ? 2 : 1);

        JsonNode first = await line.FindEpochEndAsync(Topic, 0, epoch: 0, currentEpoch: 2);
        first.Number("end").ShouldBe(firstEnd, first.ToJsonString());
        (await line.FindEpochEndAsync(Topic, 0, epoch: 1, currentEpoch: 2)).Number("end").ShouldBe(laterEnd);
        (await line.FindEpochEndAsync(Topic, 0, epoch: 2, currentEpoch: 2)).Number("end").ShouldBe(laterEnd);
        (await line.FindEpochEndAsync(Topic, 0, epoch: 0, currentEpoch: -1)).Number("end").ShouldBe(1, "A tool gets the exact offset.");
    }

    private static async Task<KafkaLine> ConnectAsync(TestCluster cluster, string software)
    {
        KafkaLine line = await KafkaLine.ConnectAsync(cluster[1].Client);
        await line.SendAsync("ApiVersions", 3, new JsonObject { ["software"] = software, ["version"] = "1" });
        await line.ReceiveAsync();
        return line;
    }
}
