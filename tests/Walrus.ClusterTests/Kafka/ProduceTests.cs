using System.Text.Json.Nodes;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Walrus.Client;
using Walrus.ClusterTests.Clusters;
using Walrus.ClusterTests.Kafka.Recorded;

namespace Walrus.ClusterTests.Kafka;

/// <summary>A batch that fails while its leader is gone costs an idempotent producer neither its epoch nor its order. Waits for a Produce to give up, which takes seconds.</summary>
[Trait("Run", "long")]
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
        int leader = await CreateAsync(cluster);
        using KafkaLine line = await KafkaLine.ConnectAsync(cluster[cluster.Running.First(node => node != leader)].Client);
        for (int sequence = 0; sequence < storedBefore; sequence++)
        {
            (await line.ProduceAsync(Topic, 0, Producer, sequence)).Number("error").ShouldBe(0);
        }

        await cluster.KillAsync(leader);
        JsonNode failed = await line.ProduceAsync(Topic, 0, Producer, storedBefore);
        await cluster.RestartAsync(leader);
        await cluster.StrongAsync();
        JsonNode behind = await line.ProduceAsync(Topic, 0, Producer, storedBefore + 1);

        ((ErrorCode)failed.Number("error")).ShouldBeOneOf(ErrorCode.NotEnoughReplicas, ErrorCode.RequestTimedOut);
        behind.Number("error").ShouldBe((long)ErrorCode.NotEnoughReplicas);
        (await line.ProduceAsync(Topic, 0, Producer, storedBefore)).Number("base").ShouldBe(storedBefore);
        (await line.ProduceAsync(Topic, 0, Producer, storedBefore + 1)).Number("base").ShouldBe(storedBefore + 1);
    }

    /// <summary>Makes the topic with a single copy, and gives its leader.</summary>
    private static async Task<int> CreateAsync(TestCluster cluster)
    {
        using IAdminClient admin = new AdminClientBuilder(new ClientConfig { BootstrapServers = cluster.ClientAddress(1) }).Build();
        await admin.CreateTopicsAsync([new TopicSpecification { Name = Topic, NumPartitions = 1, ReplicationFactor = 1 }]);
        int leader = 0;
        foreach (int node in cluster.Running)
        {
            await using WalrusClient client = cluster[node].Connect();
            leader = (int)(await client.StateAsync(Topic)).LeaderNode;
        }

        return leader;
    }
}
