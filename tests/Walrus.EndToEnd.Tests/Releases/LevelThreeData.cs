using Confluent.Kafka;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.EndToEnd.Tests.Kafka.Recorded;
using Walrus.Protocol;
using Walrus.Testing.Processes;

namespace Walrus.EndToEnd.Tests.Releases;

/// <summary>
/// Writes and checks what format level 3 added: work queues, a mirror topic, deletion protection, a rack and a rotated secret. It also has
/// the placeholders of compaction, the mirror and a restore, and the state of an idempotent Kafka producer.
/// </summary>
internal static class LevelThreeData
{
    public const string Archive = "level-3.tar.gz";

    private const string Jobs = "jobs";
    private const string DeadLetters = "jobs.dead";
    private const string Workers = "workers";
    private const string Compacted = "compacted";
    private const string Mirrored = "mirrored";
    private const string Restored = "restored";
    private const string Sequenced = "sequenced";
    private const long Producer = 7;
    private const int Batches = 8;

    /// <summary>The topics with placeholders, and their records as <c>offset:value</c>. A value starts with its key.</summary>
    public static IReadOnlyDictionary<string, string[]> TopicsWithGaps { get; } = new Dictionary<string, string[]>(StringComparer.Ordinal)
    {
        [Compacted] = ["1:b1", "6:a3", "7:c3"],
        [Mirrored] = ["0:a1", "1:b1", "6:a3", "7:c3"],
        [Restored] = ["0:a1", "1:b1", "6:a3", "7:c3"],
    };

    /// <summary>The offsets at which the transactions of those topics ended.</summary>
    public static IReadOnlyList<long> Markers { get; } = [2, 5, 8];

    public static NodeSettings Settings(NodeSettings settings) =>
        settings with { JournalFileBytes = 1024 * 1024, JournalFiles = 2, Flags = ["--rack", "a"] };

    /// <summary>Writes to a single node, with the <c>walrus-cli</c> at the path <paramref name="cli"/>.</summary>
    public static async Task WriteAsync(TestCluster cluster, string cli)
    {
        await using WalrusClient client = cluster[1].Connect();
        string address = cluster.ClientAddress(1);
        await WriteQueueAsync(client);
        await client.RotateSecretAsync();

        await client.CreateTopicAsync(Compacted, settings: new SettingsPatch().WithConfig("cleanup.policy", "compact"));
        WriteTransactions(address, Compacted);
        await client.CompactTopicAsync(Compacted);
        await Wait.UntilAsync(async () => await client.ReadAsync(Compacted, ReadFrom.Start).CountAsync() == 3);

        await using TestCluster source =
            await TestCluster.StartAsync(1, settings => settings with { Program = cluster.SettingsOf(1).Program });
        await using WalrusClient sourceClient = source[1].Connect();
        await sourceClient.CreateTopicAsync(Mirrored);
        WriteTransactions(source.ClientAddress(1), Mirrored);
        await using ChildProcess mirror = Start("mirror", "run", source.ClientAddress(1), Mirrored, "--addr", address);
        await Wait.UntilAsync(
            async () => await client.ReadAsync(Mirrored, ReadFrom.Start).CountAsync() == 4,
            "the topic is mirrored",
            () => mirror.Errors.Text);
        await RunAsync("backup", "backup", "--addr", source.ClientAddress(1));
        await RunAsync("restore", "backup", Mirrored, "--as", Restored, "--addr", address);

        // The producer's state is stored at the rollover. Its last batches are in the open segment.
        await client.CreateTopicAsync(Sequenced);
        await RunAsync("topics", "configure", Sequenced, "segment_entries=6", "--addr", address);
        using KafkaLine line = await KafkaLine.ConnectAsync(cluster[1].Client);
        for (int sequence = 0; sequence < Batches; sequence++)
        {
            await Wait.UntilAsync(async () => sequence < 6 || (await client.StateAsync(Sequenced)).CurrentSegment > 1);
            await Wait.UntilAsync(async () => (await line.ProduceAsync(Sequenced, 0, Producer, sequence)).Number("error") == 0);
        }

        ChildProcess Start(params string[] arguments) => ChildProcess.Start(cli, [.. arguments, "--timeout", "1m"], source.Folder);

        async Task RunAsync(params string[] arguments)
        {
            await using ChildProcess command = Start(arguments);
            (await command.WaitForExitAsync()).ShouldBe(0, command.Errors.Text);
        }
    }

    /// <summary>Checks the data that a backup holds too.</summary>
    public static async Task CheckRecordsAndQueueAsync(TestCluster cluster)
    {
        await using WalrusClient client = cluster[1].Connect();
        using IConsumer<Ignore, string> consumer = new ConsumerBuilder<Ignore, string>(
            new ConsumerConfig { BootstrapServers = cluster.ClientAddress(1), GroupId = "reader", EnableAutoCommit = false }).Build();
        foreach ((string topic, string[] records) in TopicsWithGaps)
        {
            (await client.ReadAsync(topic, ReadFrom.Start).Select(static entry => $"{entry.Offset}:{entry.Data.Text}").ToListAsync())
                .ShouldBe(records);
            consumer.Assign(new TopicPartitionOffset(topic, 0, 0));
            records.Select(_ => consumer.Consume(Wait.Timeout)).Select(static read => $"{read.Offset}:{read.Message.Value}").ToArray()
                .ShouldBe(records);
        }

        (await client.GetGroupConfigsAsync(Workers))["share.delivery.count.limit"].ShouldBe("4");
        (await client.ReceiveBatchAsync(Jobs, Workers, 4)).Select(static job => (job.Data.Text, job.Count)).Order()
            .ShouldBe([("released", 2), ("waiting", 1)]);
        (await client.ReadAsync(DeadLetters, ReadFrom.Start).SingleAsync()).Data.Text.ShouldBe("rejected");
        (await Should.ThrowAsync<WalrusException>(() => client.DeleteAsync(Jobs))).Message.ShouldMention("protected");
    }

    /// <summary>Checks that the mirror topic is read-only, and that the producer can resend its last five batches and continue.</summary>
    public static async Task CheckWritersAsync(TestCluster cluster)
    {
        await using WalrusClient client = cluster[1].Connect();
        (await Should.ThrowAsync<WalrusException>(() => client.PutAsync(Mirrored, new EntryData("new")))).Message.ShouldMention("mirror");
        await Wait.UntilAsync(
            async () => (await client.PutAsync(Sequenced, new EntryData("other"))).Offset > 0,
            "the partition has a leader",
            () => cluster.Logs);
        using KafkaLine line = await KafkaLine.ConnectAsync(cluster[1].Client);
        for (int sequence = Batches - 5; sequence < Batches; sequence++)
        {
            (await line.ProduceAsync(Sequenced, 0, Producer, sequence)).Number("base").ShouldBe(sequence);
        }

        (await line.ProduceAsync(Sequenced, 0, Producer, Batches)).Number("base").ShouldBe(Batches + 1);
    }

    private static async Task WriteQueueAsync(WalrusClient client)
    {
        await client.CreateTopicAsync(Jobs, settings: new SettingsPatch().WithConfig("deletion.protection", "true"));
        await client.CreateTopicAsync(DeadLetters, settings: new SettingsPatch().WithConfig("errors.deadletterqueue.group.enable", "true"));
        await client.ConfigureGroupAsync(Workers, new Dictionary<string, string?>(StringComparer.Ordinal)
        {
            ["share.delivery.count.limit"] = "4",
            ["errors.deadletterqueue.topic.name"] = DeadLetters,
            ["errors.deadletterqueue.copy.record.enable"] = "true",
        });
        foreach (string job in (string[])["released", "accepted", "rejected", "waiting"])
        {
            await client.PutAsync(Jobs, job);
        }

        IReadOnlyList<Delivery> jobs = await client.ReceiveBatchAsync(Jobs, Workers, 3);
        (await jobs[0].ReleaseAsync(), await jobs[1].AckAsync(), await jobs[2].RejectAsync()).ShouldBe((true, true, true));
        await Wait.UntilAsync(async () => await client.ReadAsync(DeadLetters, ReadFrom.Start).AnyAsync());
    }

    /// <summary>Commits the first and the third of three transactions.</summary>
    private static void WriteTransactions(string address, string topic)
    {
        using IProducer<string, string> producer =
            new ProducerBuilder<string, string>(new ProducerConfig { BootstrapServers = address, TransactionalId = topic }).Build();
        producer.InitTransactions(Wait.Timeout);
        Send("a1", "b1");
        producer.CommitTransaction(Wait.Timeout);
        Send("a2", "b2");
        producer.AbortTransaction(Wait.Timeout);
        Send("a3", "c3");
        producer.CommitTransaction(Wait.Timeout);

        void Send(params string[] values)
        {
            producer.BeginTransaction();
            Array.ForEach(values, value => producer.Produce(topic, new() { Key = value[..1], Value = value }));
            producer.Flush(Wait.Timeout);
        }
    }
}
