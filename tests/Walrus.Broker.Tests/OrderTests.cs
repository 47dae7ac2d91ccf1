using Confluent.Kafka;
using Walrus.Broker;
using Walrus.Kafka;
using Xunit;

namespace Walrus.Broker.Tests;

public sealed class OrderTests
{
    [Fact]
    public async Task Producer_WhenTheLeaderIsKilled_StoresEachOrderOnceAndInOrder()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(nodes: 3);
        ProducerConfig config = new() { BootstrapServers = cluster.BootstrapServers, EnableIdempotence = true };
        using var producer = new ProducerBuilder<Null, int>(config).Build();
        Task SendAsync(int order) => producer.ProduceAsync("orders", new() { Value = order });
        await SendAsync(0);

        Task sending = Task.WhenAll(Enumerable.Range(1, 200).Select(SendAsync));
        int leader = await cluster.LeaderOfAsync("orders");
        cluster.Kill(leader);
        await sending;
        await cluster.RestartAsync(leader);

        ConsumerConfig group = new() { BootstrapServers = cluster.BootstrapServers, GroupId = "tests" };
        using var consumer = new ConsumerBuilder<Null, int>(group).Build();
        consumer.Assign(new TopicPartitionOffset("orders", 0, 0));
        for (int order = 0; order <= 200; order++)
        {
            Assert.Equal(order, consumer.Consume(TimeSpan.FromMinutes(2)).Message.Value);
        }
    }

    [Fact]
    public async Task Producer_WhoseRequestIsRejected_ReportsTheError()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(nodes: 1);
        ProducerConfig config = new() { BootstrapServers = cluster.BootstrapServers };
        using var producer = new ProducerBuilder<Null, int>(config).Build();
        await producer.ProduceAsync("orders", new() { Value = 0 });

        cluster.AnswerNext(ClientRequest.Produce, "orders", KafkaError.MessageTooLarge);

        var failure = await Assert.ThrowsAsync<ProduceException<Null, int>>(
            () => producer.ProduceAsync("orders", new() { Value = 1 }));
        Assert.Equal(ErrorCode.MsgSizeTooLarge, failure.Error.Code);
        Assert.Equal(1, (await producer.ProduceAsync("orders", new() { Value = 2 })).Offset.Value);
    }
}
