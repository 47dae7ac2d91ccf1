using System.Text.Json.Nodes;
using Confluent.Kafka;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.EndToEnd.Tests.Kafka.Recorded;
using Walrus.Protocol;

namespace Walrus.EndToEnd.Tests.Kafka;

/// <summary>
/// A batch that fails while its leader is gone costs an idempotent producer neither its epoch nor its order. Waits for a Produce to give
/// up, which takes seconds.
/// </summary>
[Trait("Run", "long")]
[Trait("Part", "kafka")]
public sealed class ProduceTests
{
    private const string Topic = "orders";
    private const long Producer = 7;

    /// <summary>With none stored before, the leader does not know the producer, and would take any number.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task Produce_BehindABatchThatFailed_IsToldToTryAgain_AndBothAreStoredInOrder(int storedBefore)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        int leader = (await cluster.CreateKafkaTopicAsync(Topic, partitions: 1, replicas: 1))[0];
        int forwarder = cluster.Running.First(node => node != leader);
        using KafkaLine line = await KafkaLine.ConnectAsync(cluster[forwarder].Client);
        for (int sequence = 0; sequence < storedBefore; sequence++)
        {
            (await line.ProduceAsync(Topic, 0, Producer, sequence)).Number("error").ShouldBe(0);
        }

        await cluster.KillAsync(leader);
        JsonNode failed = await line.ProduceAsync(Topic, 0, Producer, storedBefore);
        await cluster.RestartAsync(leader);
        await cluster.StrongAsync();

        // After an outage of 3 s, every batch is rejected at once until the leader has recovered its producer state.
        using KafkaLine other = await KafkaLine.ConnectAsync(cluster[forwarder].Client);
        await Wait.UntilAsync(async () => (await other.ProduceAsync(Topic, 0, Producer + 1, 0)).Number("error") == 0);
        JsonNode behind = await line.ProduceAsync(Topic, 0, Producer, storedBefore + 1);

        ((ErrorCode)failed.Number("error")).ShouldBeOneOf(ErrorCode.NotLeaderForPartition, ErrorCode.RequestTimedOut);
        behind.Number("error").ShouldBe((long)ErrorCode.NotEnoughReplicas);
        JsonNode retried = await line.ProduceAsync(Topic, 0, Producer, storedBefore);
        retried.Number("base").ShouldBe(storedBefore + 1, $"{retried}");
        (await line.ProduceAsync(Topic, 0, Producer, storedBefore + 1)).Number("base").ShouldBe(storedBefore + 2);
    }

    [Fact]
    public async Task Produce_ToALeaderWithoutFollowers_IsRejectedInsteadOfTimingOut()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(5);
        int leader = (await cluster.CreateKafkaTopicAsync(Topic, partitions: 1, replicas: 3))[0];
        await using WalrusClient client = cluster[leader].Connect();
        using KafkaLine line = await KafkaLine.ConnectAsync(cluster[leader].Client);
        (await line.ProduceAsync(Topic, 0, Producer, 0)).Number("error").ShouldBe(0);
        DescribedSegmentDocument open = (await client.DescribeAsync(Topic)).Partitions[0].Segments[^1];

        await cluster.KillAsync([.. open.Replicas.Select(static node => (int)node).Where(node => node != leader)]);
        await Wait.UntilAsync(async () => (await client.ClusterAsync()).Nodes.Count(static node => node.IsLive) == 3);

        (await line.ProduceAsync(Topic, 0, Producer, 1)).Number("error").ShouldBe((long)ErrorCode.NotLeaderForPartition);
    }
}
