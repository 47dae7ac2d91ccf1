using System.Text.Json.Nodes;
using Confluent.Kafka;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.EndToEnd.Tests.Kafka.Recorded;
using Walrus.Testing;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Kafka;

[Trait("Run", "long")]
[Trait("Part", "kafka")]
public sealed class LostGroupCoordinatorTests
{
    [Theory]
    [InlineData(Signal.Kill)]
    [InlineData(Signal.Stop)]
    public async Task SendOffsets_OfLibrdkafkaWhoseGroupCoordinatorIsLost_Completes(Signal signal)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3);

        await ShouldCommitAfterAsync(cluster, isSilent: signal == Signal.Stop, (_, victim) =>
        {
            cluster[victim].Send(signal);
            return Task.CompletedTask;
        });
    }

    [Fact]
    public async Task SendOffsets_ThroughARelayAfterTheGroupCoordinatorWasRemoved_Completes()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(5);

        await ShouldCommitAfterAsync(cluster, isSilent: false, async (survivor, victim) =>
        {
            await WalrusCli.RunAsync("node", "remove", $"{victim}", "--addr", cluster.ClientAddress(survivor));
            await cluster.KillAsync(victim);

            // The drain comes last, because librdkafka repeats its coordinator lookup 500 ms after it has connected.
            await WalrusCli.RunAsync("node", "drain", $"{survivor}", "--addr", cluster.ClientAddress(survivor));
            using KafkaLine line = await KafkaLine.ConnectAsync(cluster[survivor].Client);
            await Wait.UntilAsync(async () => await FindCoordinatorAsync(line, "till", kind: 1) is > 0 and var node && node != survivor);
        });
    }

    /// <summary>The requests are scripted, because librdkafka reconnects to another node only in some runs.</summary>
    [Fact]
    public async Task IdleConnection_ToTheCoordinatorOfATransactionThatWaitsForOffsets_IsClosed()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        using KafkaLine line = await KafkaLine.ConnectAsync(cluster[1].Client);
        await Wait.UntilAsync(async () => await FindCoordinatorAsync(line, "till", kind: 1) > 0);
        JsonObject producer = [];
        await Wait.UntilAsync(async () =>
        {
            await line.SendAsync("InitProducerId", 1, new() { ["txn"] = "till", ["txnTimeout"] = 900_000 });
            return (producer = await line.ReceiveAsync()).Number("error") == 0;
        });
        await Wait.UntilAsync(async () =>
        {
            await line.SendAsync("AddOffsetsToTxn", 1, new()
            {
                ["txn"] = "till", ["producer"] = producer.Number("producer"), ["epoch"] = producer.Number("epoch"), ["group"] = "billing",
            });
            return (await line.ReceiveAsync()).Number("error") == 0;
        });

        await cluster.StrongAsync();
        await cluster.KillAsync(2);

        await Wait.UntilAsync(async () => await FindCoordinatorAsync(line, "till", kind: 1) is > 0 and not 2 and var coordinator
            && await IsClosedWhenIdleAsync(cluster[coordinator]));
    }

    private static async Task<bool> IsClosedWhenIdleAsync(NodeProcess node)
    {
        using KafkaLine line = await KafkaLine.ConnectAsync(node.Client);
        await line.SendAsync("ApiVersions", 3, new() { ["software"] = "librdkafka", ["version"] = "2.16.0" });
        _ = await line.ReceiveAsync();
        return await line.ListenAsync(TimeSpan.FromSeconds(15)) == "closed";
    }

    /// <summary><paramref name="fault"/> gets the transaction's coordinator, and the group's coordinator, which it must stop.</summary>
    private static async Task ShouldCommitAfterAsync(TestCluster cluster, bool isSilent, Func<int, int, Task> fault)
    {
        await cluster.CreateKafkaTopicAsync("orders", partitions: 1, replicas: 3);
        using KafkaLine line = await KafkaLine.ConnectAsync(cluster[1].Client);
        (int survivor, int victim, string group) = (-1, -1, "");
        await Wait.UntilAsync(async () =>
        {
            group = $"{Guid.NewGuid()}";
            (survivor, victim) = (await FindCoordinatorAsync(line, "till", kind: 1), await FindCoordinatorAsync(line, group, kind: 0));
            return survivor > 0 && victim > 0 && survivor != victim;
        });
        await cluster.StrongAsync();
        string address = cluster.ClientAddress(survivor);
        ProducerConfig config = new() { BootstrapServers = address, TransactionalId = "till" };
        ConsumerBuilder<Null, Null> consumers = new(new ConsumerConfig { BootstrapServers = address, GroupId = group });
        using IConsumer<Null, Null> consumer = consumers.Build();

        // It is not disposed after a timeout, because that would wait for the call in flight.
        IProducer<Null, Null> producer = new ProducerBuilder<Null, Null>(config).SetLogHandler(static (_, _) => { }).Build();
        producer.InitTransactions(Wait.Timeout);
        Commit(1);

        int brokers = cluster.Running.Count;
        await fault(survivor, victim);
        using (IAdminClient metadata = new DependentAdminClientBuilder(producer.Handle).Build())
        {
            await Wait.UntilAsync(() => isSilent || CountBrokers(metadata) == brokers - 1);
        }

        try
        {
            await Task.Run(() => Commit(2)).Soon();
        }
        catch (KafkaTxnRequiresAbortException) when (isSilent)
        {
            // The request was in flight to the silent node when that left the broker list.
            producer.AbortTransaction(Wait.Timeout);
            await Task.Run(() => Commit(2)).Soon();
        }

        producer.Dispose();
        using IConsumer<Null, Null> reader = consumers.Build(); // The first consumer can still be connected to the silent node.
        reader.Committed([new("orders", 0)], Wait.Timeout).ShouldHaveSingleItem().Offset.Value.ShouldBe(2);

        void Commit(long offset)
        {
            producer.BeginTransaction();
            producer.SendOffsetsToTransaction([new("orders", 0, offset)], consumer.ConsumerGroupMetadata, Wait.Timeout);
            producer.CommitTransaction(Wait.Timeout);
        }
    }

    /// <summary>Returns null if the client has chosen the killed node, for which it waits until the timeout.</summary>
    private static int? CountBrokers(IAdminClient client)
    {
        try
        {
            return client.GetMetadata(TimeSpan.FromSeconds(1)).Brokers.Count;
        }
        catch (KafkaException error) when (error.Error.IsLocalError)
        {
            return null;
        }
    }

    private static async Task<int> FindCoordinatorAsync(KafkaLine line, string key, int kind)
    {
        await line.SendAsync("FindCoordinator", 1, new() { ["key"] = key, ["kind"] = kind });
        return (int)(await line.ReceiveAsync()).Number("node");
    }
}
