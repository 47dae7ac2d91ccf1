using System.Collections.Concurrent;
using Confluent.Kafka;
using Walrus.Client;
using static Walrus.Broker.Tests.Compaction.Table;

namespace Walrus.Broker.Tests.Transactions;

public sealed class UnstableOffsetTests
{
    [Fact]
    public async Task Consumer_WhoseAssignmentChangesWhileItsOffsetIsUnstable_StartsAtTheCommittedOffset()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync();
        await using WalrusClient client = Connect(broker.Address);
        await client.RegisterAsync("other");
        using IProducer<string, string> producer = Payments.Start(broker.Address);
        await producer.CommitAsync("a=1");
        await producer.CommitAsync("b=2");
        ConsumerConfig config = new()
        {
            BootstrapServers = broker.Address,
            GroupId = "billing",
            AutoOffsetReset = AutoOffsetReset.Earliest,
            Debug = "cgrp,topic",
        };
        ConcurrentQueue<string> log = [];
        using IConsumer<string, string> consumer =
            new ConsumerBuilder<string, string>(config).SetLogHandler((_, line) => log.Enqueue(line.Message)).Build();
        producer.BeginTransaction();
        producer.SendOffsetsToTransaction([new TopicPartitionOffset(Topic, 0, 2)], consumer.ConsumerGroupMetadata, Wait.Timeout);

        consumer.IncrementalAssign([new TopicPartition(Topic, 0)]);
        await WaitForLogAsync("1 unstable partition");
        consumer.IncrementalAssign([new TopicPartition("other", 0)]);
        await WaitForLogAsync("transaction is blocking offset retrieval");
        producer.CommitTransaction(Wait.Timeout);

        consumer.Consume(Wait.Timeout).ShouldNotBeNull().Message.Key.ShouldBe("b");

        Task WaitForLogAsync(string text) => Wait.UntilAsync(() => log.Any(line => line.Contains(text, StringComparison.Ordinal)));
    }
}
