using System.Collections.Concurrent;
using System.Text;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.Testing.Processes;

namespace Walrus.EndToEnd.Tests.Kafka;

/// <summary>The client that .NET programs have for Kafka, unchanged, at the address that people know.</summary>
public sealed class ConfluentTests(ConfluentTests.SharedNode shared) : IClassFixture<ConfluentTests.SharedNode>
{
    private const int Entries = 200;

    [Fact]
    public async Task Consumer_OfWhatAnIdempotentProducerCompressed_ReadsAllInOrder()
    {
        TestCluster cluster = shared.Cluster;
        CompressionType[] codecs = Enum.GetValues<CompressionType>();
        foreach ((int index, CompressionType codec) in codecs.Index())
        {
            await ProduceAsync(cluster, "orders", Entries, codec, first: index * Entries);
        }

        using IConsumer<string, string> consumer = Consumer(cluster, "readers");
        consumer.Subscribe("orders");
        List<ConsumeResult<string, string>> read = Read(consumer, codecs.Length * Entries);
        read.Select(entry => (entry.Offset.Value, entry.Message.Value))
            .ShouldBe(Enumerable.Range(0, codecs.Length * Entries).Select(number => ((long)number, $"value {number}")));
        consumer.Close();
    }

    [Fact]
    [Trait("Run", "long")]
    [Trait("Part", "kafka")]
    public async Task Group_OfThreeWhoseMemberDies_ReadsEverythingAllTheSame()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        using IAdminClient admin = Admin(cluster);
        await admin.CreateTopicsAsync([new TopicSpecification { Name = "jobs", NumPartitions = 6, ReplicationFactor = 3 }]);
        ConcurrentDictionary<string, int> read = [];
        using CancellationTokenSource dead = new();
        using CancellationTokenSource done = new(Wait.Timeout);
        Task[] members =
        [
            Task.Run(() => Work(cluster, read, dead.Token)),
            Task.Run(() => Work(cluster, read, done.Token)),
            Task.Run(() => Work(cluster, read, done.Token)),
        ];
        await ProduceAsync(cluster, "jobs", Entries, CompressionType.None);
        await Wait.UntilAsync(() => Task.FromResult(!read.IsEmpty), "the group reads", () => cluster.Logs);
        await dead.CancelAsync(); // It says nothing any more, and has not said that it leaves.
        await ProduceAsync(cluster, "jobs", Entries, CompressionType.None, first: Entries);
        await Wait.UntilAsync(
            () => Task.FromResult(read.Count == 2 * Entries),
            "the others read what it would have read",
            () => $"{read.Count} were read\n{cluster.Logs}");
        await done.CancelAsync();
        await Task.WhenAll(members);
    }

    [Fact]
    public async Task TextClientAndKafkaClient_OfOneTopic_ReadEachOthersEntries()
    {
        TestCluster cluster = shared.Cluster;
        await using WalrusClient client = cluster[1].Connect();
        await client.RegisterAsync("shared");
        await client.PutAsync("shared", "from text");
        using (IProducer<string?, string?> producer = new ProducerBuilder<string?, string?>(Settings(cluster)).Build())
        {
            await producer.ProduceAsync(
                "shared", new Message<string?, string?> { Key = "key", Value = "from kafka", Headers = [new Header("trace", [1, 2])] });
            await producer.ProduceAsync("shared", new Message<string?, string?> { Key = "key", Value = null });
        }

        List<string> texts = [];
        await foreach (LogEntry entry in client.ReadAsync("shared", ReadFrom.Start))
        {
            texts.Add(Encoding.UTF8.GetString(entry.Payload.Span));
        }

        texts.ShouldBe(["from text", "from kafka", ""]);
        using IConsumer<string, string> consumer = Consumer(cluster, "both");
        consumer.Subscribe("shared");
        List<ConsumeResult<string, string>> read = Read(consumer, 3);
        read.Select(entry => (entry.Message.Key, entry.Message.Value))
            .ShouldBe([(null!, "from text"), ("key", "from kafka"), ("key", null!)]);
        read[1].Message.Headers.Single().GetValueBytes().ShouldBe([1, 2]);
        consumer.Close();
    }

    [Fact]
    public async Task Consumer_ThatTakesLittleAtOnce_GetsLargeEntriesOneByOne()
    {
        const int Bytes = 900 * 1024;
        const int Each = 3;
        TestCluster cluster = shared.Cluster;
        using IAdminClient admin = Admin(cluster);
        await admin.CreateTopicsAsync([new TopicSpecification { Name = "large", NumPartitions = 2 }]);
        using (IProducer<Null, byte[]> producer = new ProducerBuilder<Null, byte[]>(Settings(cluster)).Build())
        {
            await Task.WhenAll(
                Enumerable.Range(0, 2 * Each).Select(number =>
                    producer.ProduceAsync(new TopicPartition("large", number % 2), new Message<Null, byte[]> { Value = new byte[Bytes] })));
        }

        using IConsumer<string, string> consumer = new ConsumerBuilder<string, string>(
            new ConsumerConfig(Settings(cluster))
            {
                GroupId = "little",
                AutoOffsetReset = AutoOffsetReset.Earliest,
                FetchMaxBytes = 1_000_000,
                ReceiveMessageMaxBytes = 1_000_512,
            }).Build();
        consumer.Subscribe("large");
        Read(consumer, 2 * Each).ShouldAllBe(entry => entry.Message.Value.Length == Bytes);
        consumer.Close();
    }

    [Fact]
    public async Task Offsets_ByTime_AreThoseOfTheFirstEntryThatIsNotOlder()
    {
        TestCluster cluster = shared.Cluster;
        DateTime first = DateTime.UtcNow.AddMinutes(-10);
        using (IProducer<Null, string> producer = new ProducerBuilder<Null, string>(Settings(cluster)).Build())
        {
            for (int minute = 0; minute < 5; minute++)
            {
                await producer.ProduceAsync(
                    "times", new Message<Null, string> { Value = $"{minute}", Timestamp = new Timestamp(first.AddMinutes(minute)) });
            }
        }

        using IConsumer<string, string> consumer = Consumer(cluster, "times");
        TopicPartition partition = new("times", 0);
        consumer.OffsetsForTimes([new TopicPartitionTimestamp(partition, new Timestamp(first.AddMinutes(2.5)))], Wait.Timeout).Single()
            .Offset.Value.ShouldBe(3);
        consumer.QueryWatermarkOffsets(partition, Wait.Timeout).High.Value.ShouldBe(5);
        consumer.Close();
    }

    [Fact]
    public async Task Administrator_OfTopicsAndGroups_FindsWhatWasSet()
    {
        await using TestCluster cluster = await StartNodeAsync(); // Not shared, because it lists all groups.
        using IAdminClient admin = Admin(cluster);
        await admin.CreateTopicsAsync(
        [
            new TopicSpecification
            {
                Name = "set",
                NumPartitions = 2,
                Configs = new Dictionary<string, string> { ["cleanup.policy"] = "compact" },
            },
        ]);
        ConfigResource topic = new() { Type = ResourceType.Topic, Name = "set" };
        await admin.IncrementalAlterConfigsAsync(new Dictionary<ConfigResource, List<ConfigEntry>>
        {
            [topic] = [new ConfigEntry { Name = "retention.ms", Value = "60000", IncrementalOperation = AlterConfigOpType.Set }],
        });
        Dictionary<string, ConfigEntryResult> configs = (await admin.DescribeConfigsAsync([topic])).Single().Entries;
        (configs["cleanup.policy"].Value, configs["retention.ms"].Value).ShouldBe(("compact", "60000"));
        await admin.CreatePartitionsAsync([new PartitionsSpecification { Topic = "set", IncreaseTo = 3 }]);
        admin.GetMetadata("set", Wait.Timeout).Topics.Single().Partitions.Count.ShouldBe(3);

        using (IConsumer<string, string> consumer = Consumer(cluster, "tools"))
        {
            consumer.Subscribe("set");
            await Wait.UntilAsync(() => consumer.Consume(TimeSpan.Zero) is null && consumer.Assignment.Count == 3);
            consumer.Close();
        }

        await Wait.UntilAsync(async () =>
            (await admin.ListConsumerGroupsAsync()).Valid.TrueForAll(group => group.State == ConsumerGroupState.Empty));
        (await admin.ListConsumerGroupsAsync()).Valid.Select(group => group.GroupId).ShouldBe(["tools"]);
        await admin.DeleteGroupsAsync(["tools"]);
        await admin.DeleteTopicsAsync(["set"]);
        admin.GetMetadata(Wait.Timeout).Topics.Select(found => found.Topic).ShouldNotContain("set");
    }

    private static Task<TestCluster> StartNodeAsync() =>
        TestCluster.StartAsync(1, static settings => settings with { Flags = ["--kafka-rebalance-delay-ms", "0"] });

    private static ClientConfig Settings(TestCluster cluster) =>
        new() { BootstrapServers = string.Join(',', cluster.Running.Select(cluster.ClientAddress)) };

    private static IAdminClient Admin(TestCluster cluster) => new AdminClientBuilder(Settings(cluster)).Build();

    private static IConsumer<string, string> Consumer(TestCluster cluster, string group, int? sessionTimeoutMs = null) =>
        new ConsumerBuilder<string, string>(new ConsumerConfig(Settings(cluster))
        {
            GroupId = group,
            AutoOffsetReset = AutoOffsetReset.Earliest,
            SessionTimeoutMs = sessionTimeoutMs,
        }).Build();

    private static async Task ProduceAsync(TestCluster cluster, string topic, int count, CompressionType codec, int first = 0)
    {
        using IProducer<string, string> producer = new ProducerBuilder<string, string>(
            new ProducerConfig(Settings(cluster)) { EnableIdempotence = true, CompressionType = codec, LingerMs = 5 }).Build();
        await Task.WhenAll(Enumerable.Range(first, count).Select(number =>
            producer.ProduceAsync(topic, new Message<string, string> { Key = $"key {number}", Value = $"value {number}" })));
    }

    private static List<ConsumeResult<string, string>> Read(IConsumer<string, string> consumer, int count)
    {
        using CancellationTokenSource patience = new(Wait.Timeout);
        return [.. Enumerable.Range(0, count).Select(_ => consumer.Consume(patience.Token))];
    }

    private static void Work(TestCluster cluster, ConcurrentDictionary<string, int> read, CancellationToken end)
    {
        IConsumer<string, string> consumer = Consumer(cluster, "workers", sessionTimeoutMs: 6_000);
        consumer.Subscribe("jobs");
        try
        {
            while (true)
            {
                read.AddOrUpdate(consumer.Consume(end).Message.Value, 1, (_, times) => times + 1);
            }
        }
        catch (OperationCanceledException)
        {
            consumer.Unsubscribe();
            consumer.Dispose();
        }
    }

    /// <summary>One node for the tests that use only their own topics and groups.</summary>
    public sealed class SharedNode : IAsyncLifetime
    {
        internal TestCluster Cluster { get; private set; } = null!;

        public async ValueTask InitializeAsync() => Cluster = await StartNodeAsync();

        public async ValueTask DisposeAsync() => await Cluster.DisposeAsync();
    }
}
