using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace Walrus.Broker.Tests.Outages;

public sealed class LostFollowerTests
{
    [Fact]
    [Trait("Run", "long")]
    public async Task Producer_WhenTheOnlyFollowerStaysDown_ContinuesOnAnotherNode()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(nodes: 3);
        ProducerConfig config = new() { BootstrapServers = cluster.BootstrapServers, EnableIdempotence = true };
        using IProducer<Null, int> producer = new ProducerBuilder<Null, int>(config).Build();
        using IAdminClient admin = new DependentAdminClientBuilder(producer.Handle).Build();
        TopicSpecification topic = new() { Name = "orders", NumPartitions = 1, ReplicasAssignments = new() { [0] = [1, 2] } };
        await admin.CreateTopicsAsync([topic]);
        await producer.ProduceAsync("orders", new() { Value = 0 }).Soon();
        (await cluster.LeaderOfAsync("orders")).ShouldBe(1);

        cluster.Kill(2);

        (await producer.ProduceAsync("orders", new() { Value = 1 }).Soon()).Offset.Value.ShouldBe(1);
    }
}
