using Confluent.Kafka;
using Walrus.Testing.Processes;
using static Walrus.Broker.Tests.Outages.WireCluster;

namespace Walrus.Broker.Tests.Outages;

[Trait("Run", "long")]
public sealed class ClientFailoverTests
{
    [Theory]
    [InlineData(Acks.All)]
    [InlineData(Acks.Leader)]
    public async Task Clients_ConnectedOnlyToACutOffLeader_MoveToTheMajority(Acks acks)
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(nodes: 3);
        int leader = await cluster.CreateTopicAsync();
        string address = cluster.AddressOf(leader);
        ProducerConfig config = new() { BootstrapServers = address, Acks = acks, EnableIdempotence = acks == Acks.All };
        using IProducer<Null, string> producer = new ProducerBuilder<Null, string>(config).Build();
        using IConsumer<Ignore, string> consumer = new ConsumerBuilder<Ignore, string>(
            new ConsumerConfig { BootstrapServers = address, GroupId = "readers", EnableAutoCommit = false }).Build();
        consumer.Assign((await producer.ProduceAsync(Topic, new Message<Null, string> { Value = "before" })).TopicPartitionOffset);
        consumer.Consume(Wait.Timeout).Message.Value.ShouldBe("before");

        await cluster.IsolateAsync(leader);
        producer.Produce(Topic, new Message<Null, string> { Value = "after" });

        consumer.Consume(Wait.Timeout).Message.Value.ShouldBe("after");
    }
}
