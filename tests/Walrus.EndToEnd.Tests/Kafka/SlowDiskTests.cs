using Confluent.Kafka;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.Testing.Processes;

namespace Walrus.EndToEnd.Tests.Kafka;

[Trait("Run", "long")]
[Trait("Part", "kafka")]
public sealed class SlowDiskTests
{
    private const string Topic = "orders";

    [Fact]
    public async Task ConsumerGroup_WithSlowFlushes_RebalancesWithOneOwnerPerPartition()
    {
        Skip.IfMissing(SlowDisk.Missing);
        using SlowDisk disk = await SlowDisk.CreateAsync();
        await using TestCluster cluster = await TestCluster.StartAsync(1, settings => settings with { Variables = disk.Variables });
        await cluster.CreateKafkaTopicAsync(Topic, partitions: 6, replicas: 1);
        using IConsumer<Ignore, Ignore> first = Join(cluster);
        await SettleAsync(6, first);

        disk.SetDelay(TimeSpan.FromSeconds(1.1));
        using IConsumer<Ignore, Ignore> second = Join(cluster);
        using IConsumer<Ignore, Ignore> third = Join(cluster);

        await SettleAsync(2, first, second, third);
    }

    private static IConsumer<Ignore, Ignore> Join(TestCluster cluster)
    {
        ConsumerConfig config =
            new() { BootstrapServers = cluster.ClientAddress(1), GroupId = "g", GroupProtocol = GroupProtocol.Consumer };
        IConsumer<Ignore, Ignore> consumer = new ConsumerBuilder<Ignore, Ignore>(config).SetLogHandler(static (_, _) => { }).Build();
        consumer.Subscribe(Topic);
        return consumer;
    }

    private static Task SettleAsync(int partitionsEach, params IConsumer<Ignore, Ignore>[] members) => Wait.UntilAsync(() =>
    {
        Array.ForEach(members, static member => member.Consume(10));
        members.SelectMany(static member => member.Assignment).ShouldBeUnique();
        return members.All(member => member.Assignment.Count == partitionsEach);
    });
}
