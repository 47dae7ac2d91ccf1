using Confluent.Kafka;
using Walrus.Client;
using Walrus.Kafka;
using Walrus.Testing.Processes;

namespace Walrus.Broker.Tests;

/// <summary>Each injected fault, and what a Kafka client reports for it.</summary>
public sealed class FailingClusterTests
{
    private const int Orders = 200;

    [Fact]
    public async Task Producer_WithoutAMajority_ReportsATimeout_AndGoesOnAfterwards()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(nodes: 3);
        ProducerConfig patient = new() { BootstrapServers = cluster.BootstrapServers, MessageTimeoutMs = 2_000 };
        using IProducer<Null, string> producer = new ProducerBuilder<Null, string>(patient).Build();
        await AgainAsync(() => producer.ProduceAsync("orders", new Message<Null, string> { Value = "before" }));

        cluster.Pause(1);
        cluster.Pause(2);
        ProduceException<Null, string> failure = await Should.ThrowAsync<ProduceException<Null, string>>(() =>
            producer.ProduceAsync("orders", new Message<Null, string> { Value = "lost?" }));
        failure.Error.Code.ShouldBe(ErrorCode.Local_MsgTimedOut);
        failure.DeliveryResult.Status.ShouldNotBe(PersistenceStatus.Persisted);

        cluster.Resume(1);
        cluster.Resume(2);
        await AgainAsync(() => producer.ProduceAsync("orders", new Message<Null, string> { Value = "after" }));
    }

    [Fact]
    public async Task Consumer_WhenTheLeaderMovesAndAFetchFails_ReadsEverythingOnce()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(nodes: 3);
        using IProducer<Null, string> producer = new ProducerBuilder<Null, string>(
            new ProducerConfig { BootstrapServers = cluster.BootstrapServers, EnableIdempotence = true }).Build();
        await producer.ProduceAsync("orders", new Message<Null, string> { Value = "first" });
        using IConsumer<Ignore, string> consumer = Consumer(cluster, "orders");
        consumer.Consume(Wait.Timeout).Message.Value.ShouldBe("first");

        int before = await cluster.LeaderOfAsync("orders");
        (await cluster.MoveLeaderAsync("orders")).ShouldNotBe(before);
        cluster.AnswerNext(ClientRequest.Fetch, "orders", KafkaError.NotLeader);
        await producer.ProduceAsync("orders", new Message<Null, string> { Value = "second" });

        consumer.Consume(Wait.Timeout).Message.Value.ShouldBe("second");
        consumer.Close();
    }

    [Fact]
    public async Task Producer_WhenEveryDiskIsFull_ReportsATimeout_AndGoesOnWhenThereIsRoom()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(nodes: 1);
        ProducerConfig patient = new() { BootstrapServers = cluster.BootstrapServers, MessageTimeoutMs = 2_000 };
        using IProducer<Null, string> producer = new ProducerBuilder<Null, string>(patient).Build();
        await AgainAsync(() => producer.ProduceAsync("orders", new Message<Null, string> { Value = "before" }));

        cluster.FillDisk(1);
        ProduceException<Null, string> failure = await Should.ThrowAsync<ProduceException<Null, string>>(async () =>
        {
            while (true)
            {
                await producer.ProduceAsync("orders", new Message<Null, string> { Value = "while there is room" });
            }
        });
        failure.Error.Code.ShouldBe(ErrorCode.Local_MsgTimedOut);   // librdkafka retries a storage error until the message times out

        cluster.EmptyDisk(1);
        await AgainAsync(() => producer.ProduceAsync("orders", new Message<Null, string> { Value = "after" }));
    }

    [Fact]
    public async Task Consumer_WhoseFetchIsRefused_ReportsTheBrokersError_AndGoesOn()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(nodes: 1);
        using IProducer<Null, string> producer =
            new ProducerBuilder<Null, string>(new ProducerConfig { BootstrapServers = cluster.BootstrapServers }).Build();
        await producer.ProduceAsync("orders", new Message<Null, string> { Value = "first" });

        cluster.AnswerNext(ClientRequest.Fetch, "orders", KafkaError.TopicAuthorizationFailed);

        using IConsumer<Ignore, string> consumer = Consumer(cluster, "orders");
        Should.Throw<ConsumeException>(() => consumer.Consume(Wait.Timeout)).Error.Code.ShouldBe(ErrorCode.TopicAuthorizationFailed);
        consumer.Consume(Wait.Timeout).Message.Value.ShouldBe("first");
        consumer.Close();
    }

    [Fact]
    public async Task Producer_WhenALinkOfTheLeaderIsCut_ReportsNoError()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(nodes: 3);
        using IProducer<Null, string> producer = new ProducerBuilder<Null, string>(
            new ProducerConfig { BootstrapServers = cluster.BootstrapServers, EnableIdempotence = true }).Build();
        await producer.ProduceAsync("orders", new Message<Null, string> { Value = "0" });
        int leader = await cluster.LeaderOfAsync("orders");

        cluster.CutLink(leader, (leader % 3) + 1);
        await Task.WhenAll(
            Enumerable.Range(1, Orders)
                .Select(number => producer.ProduceAsync("orders", new Message<Null, string> { Value = $"{number}" })));
        cluster.HealLink(leader, (leader % 3) + 1);

        Read(cluster, "orders", Orders + 1).ShouldBe(Enumerable.Range(0, Orders + 1).Select(number => $"{number}"));
    }

    /// <summary>The old leader still reaches a majority, but does not learn that its partition has failed over.</summary>
    [Fact]
    [Trait("Run", "long")]
    public async Task Producer_WhoseLeaderLosesItsLinkToTheMetadataLeader_MovesToTheNewLeader()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(nodes: 3);
        await using WalrusClient client = new(new WalrusClientOptions { Address = cluster.AddressOf(1) });
        await client.CreateTopicAsync("orders", partitions: 12);
        int[] leaders = await Task.WhenAll(Enumerable.Range(0, 12).Select(partition => cluster.LeaderOfAsync("orders", partition)));
        TopicPartition moving = new("orders", Array.FindIndex(leaders, static node => node != 1));
        int leader = leaders[moving.Partition];
        using IProducer<Null, string> producer =
            new ProducerBuilder<Null, string>(new ProducerConfig { BootstrapServers = cluster.AddressOf(leader) }).Build();
        await producer.ProduceAsync(moving, new Message<Null, string> { Value = "before" });

        cluster.CutLink(leader, 1);
        await Wait.UntilAsync(async () => await cluster.LeaderOfAsync("orders", moving.Partition) != leader);

        (await producer.ProduceAsync(moving, new Message<Null, string> { Value = "after" }).Soon()).Offset.Value.ShouldBeGreaterThan(0);
    }

    [Fact]
    public async Task Clients_WhenALinkBetweenTwoNodesIsCut_NoticeNothing()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(nodes: 3);
        await using WalrusProducer producer =
            new(new WalrusProducerOptions { Servers = [.. cluster.BootstrapServers.Split(',').Select(ServerAddress.Parse)] });
        await using WalrusClient client = new(new WalrusClientOptions { Address = cluster.ConnectionString });
        await client.RegisterAsync("orders");
        int leader = await cluster.LeaderOfAsync("orders");

        cluster.CutLink(leader, (leader % 3) + 1);
        for (int number = 0; number < Orders; number++)
        {
            await producer.PutAsync("orders", new EntryData($"{number}"));
        }

        cluster.HealLink(leader, (leader % 3) + 1);
        await cluster.WaitForCopiesAsync().Soon();
        List<string?> read = [];
        await foreach (LogEntry entry in client.ReadAsync("orders", ReadFrom.Start))
        {
            read.Add(entry.Data.Text);
        }

        read.ShouldBe(Enumerable.Range(0, Orders).Select(number => $"{number}"));
    }

    [Fact]
    public async Task Node_ThatWasKilled_ServesAgainAtTheSamePortWithWhatItHad()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(nodes: 1);
        await using WalrusClient client = new(new WalrusClientOptions { Address = cluster.AddressOf(1) });
        await client.RegisterAsync("notes");
        await client.PutAsync("notes", "kept");

        cluster.Kill(1);
        await using (WalrusClient impatient =
            new(new WalrusClientOptions { Address = cluster.AddressOf(1), RequestTimeout = TimeSpan.FromMilliseconds(200) }))
        {
            await Should.ThrowAsync<WalrusException>(() => impatient.PutAsync("notes", "to nobody").AsTask());
        }

        await cluster.RestartAsync(1);

        (await client.GetAsync("notes"))!.Value.ToArray().ShouldBe("kept"u8.ToArray());
        (await client.GetAsync("notes")).ShouldBeNull();
    }

    private static IConsumer<Ignore, string> Consumer(WalrusCluster cluster, string topic)
    {
        IConsumer<Ignore, string> consumer = new ConsumerBuilder<Ignore, string>(
            new ConsumerConfig { BootstrapServers = cluster.BootstrapServers, GroupId = "tests" }).Build();
        consumer.Assign(new TopicPartitionOffset(topic, 0, 0));
        return consumer;
    }

    private static List<string> Read(WalrusCluster cluster, string topic, int count)
    {
        using IConsumer<Ignore, string> consumer = Consumer(cluster, topic);
        List<string> read = [];
        while (read.Count < count && consumer.Consume(Wait.Timeout) is { } result)
        {
            read.Add(result.Message.Value);
        }

        consumer.Close();
        return read;
    }

    /// <summary>Produces until a record is acknowledged. Even a healthy cluster can miss a short message timeout.</summary>
    private static async Task AgainAsync(Func<Task> produce)
    {
        using CancellationTokenSource patience = new(Wait.Timeout);
        while (true)
        {
            try
            {
                await produce();
                return;
            }
            catch (ProduceException<Null, string>) when (!patience.IsCancellationRequested)
            {
                // Not yet.
            }
        }
    }
}
