using System.Globalization;
using Confluent.Kafka;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.EndToEnd.Tests.Kafka.Recorded;
using Walrus.Protocol;
using Walrus.Testing.Processes;

namespace Walrus.EndToEnd.Tests.Releases;

/// <summary>
/// Writes and checks what format level 4 added: an ordered queue, reject reasons, scheduled records, a group grant, a mirrored queue, and
/// a leader epoch and producer batches that span a rollover. The node needs <see cref="FeatureData.Settings"/>.
/// </summary>
internal static class LevelFourData
{
    public const string Archive = "level-4.tar.gz";

    private const string Orders = "orders";
    private const string Billing = "billing";
    private const string BillingLetters = "billing.dead";
    private const string Audit = "audit";
    private const string AuditLetters = "audit.dead";
    private const string PendingReason = "not audited";
    private const string Reminders = "reminders";
    private const string Later = "reminders.later";
    private const string Delayed = "reminders.delayed";
    private const string Parcels = "parcels";
    private const string Shipping = "shipping";
    private const string Sequenced = "sequenced";
    private const string AcceptsLetters = "errors.deadletterqueue.group.enable";
    private const string Paused = "walrus.schedule.paused";
    private const string TwelveHours = "43200000";
    private const long Producer = 7;
    private const int SegmentRecords = 6;
    private const int Batches = 8;

    private static readonly GrantDocument GroupGrant = new("Group:ops", "describe", "topic", Orders);

    /// <summary>Writes to a single node, with the <c>walrus-cli</c> at the path <paramref name="cli"/>.</summary>
    public static async Task WriteAsync(TestCluster cluster, string cli)
    {
        await using WalrusConnection walrus = new(cluster.ClientAddress(1));
        await WriteOrderedQueueAsync(walrus);
        await WritePendingLetterAsync(walrus.Admin);
        await WriteSchedulesAsync(walrus);
        await WriteMirroredQueueAsync(cluster, cli);
        await WriteBatchesAsync(cluster);

        await Task.WhenAll(((string[])[Orders, BillingLetters, Reminders, Later, Delayed]).Select(UploadAsync));

        // A rebuild from a manifest that predates the uploads would write the dead letter again. The grant marks a later one.
        await walrus.Admin.ChangeAccessAsync(new AccessPatch { Grants = [GroupGrant] });
        string manifests = Path.Combine(cluster.Folder, FeatureData.Bucket, "manifests");
        await Wait.UntilAsync(async () =>
        {
            string newest = Directory.GetFiles(manifests, "*.json").Max(StringComparer.Ordinal)!;
            return (await File.ReadAllTextAsync(newest)).Contains(GroupGrant.User, StringComparison.Ordinal);
        });

        async Task UploadAsync(string topic)
        {
            TopicState state = await walrus.Admin.StateAsync(topic);
            await FeatureData.UploadAsync(walrus.Admin, topic, state.Partitions[0].EndOffset.ShouldNotBeNull());
        }
    }

    public static async Task CheckStoreAsync(TestCluster cluster)
    {
        (await CheckTieredDataAsync(cluster)).ShouldBe(PendingReason);
        await CheckMirroredQueueAsync(cluster);
        await CheckBatchesAsync(cluster);
    }

    /// <summary>A backup has no producer state, and omits the reasons of pending dead letters.</summary>
    public static async Task CheckBackupAsync(TestCluster cluster)
    {
        await CheckTieredDataAsync(cluster);
        await CheckMirroredQueueAsync(cluster);
    }

    public static Task CheckBucketAsync(TestCluster cluster) => CheckTieredDataAsync(cluster);

    /// <summary>Returns the reason of the dead letter that was pending.</summary>
    private static async Task<string?> CheckTieredDataAsync(TestCluster cluster)
    {
        await using WalrusConnection walrus = new(cluster.ClientAddress(1));
        await CheckOrderedQueueAsync(walrus);
        await CheckSchedulesAsync(walrus);
        (await walrus.Admin.AccessAsync()).Grants.ShouldHaveSingleItem().ShouldBe(GroupGrant);

        await walrus.Admin.ConfigureAsync(AuditLetters, new SettingsPatch().WithConfig(AcceptsLetters, "true"));
        TopicRecord<string> letter =
            await walrus.Reader.ReadAsync<string>(AuditLetters, new ReaderOptions { Follow = true }).FirstAsync().Soon();
        letter.Value.ShouldBe("a1");
        return letter.Headers["__dlq.errors.message"];
    }

    private static async Task CheckMirroredQueueAsync(TestCluster cluster)
    {
        await using WalrusClient client = cluster[1].Connect();
        (await client.GetGroupConfigsAsync(Shipping))["share.delivery.count.limit"].ShouldBe("7");
        (await client.ReceiveBatchAsync(Parcels, Shipping, 2)).ShouldHaveSingleItem().Data.Text.ShouldBe("waiting");
    }

    /// <summary>Checks the leader epoch, and that exactly the last five batches are duplicates.</summary>
    private static async Task CheckBatchesAsync(TestCluster cluster)
    {
        using IConsumer<Ignore, Ignore> consumer = new ConsumerBuilder<Ignore, Ignore>(
            new ConsumerConfig { BootstrapServers = cluster.ClientAddress(1), GroupId = "reader", EnableAutoCommit = false }).Build();
        consumer.Assign(new TopicPartitionOffset(Sequenced, 0, 0));
        int?[] epochs = [.. Enumerable.Range(0, Batches).Select(_ => consumer.Consume(Wait.Timeout).LeaderEpoch)];
        epochs.Distinct().ShouldHaveSingleItem().ShouldNotBeNull();

        await using WalrusClient client = cluster[1].Connect();
        await Wait.UntilAsync(
            async () => (await client.PutAsync(Sequenced, new EntryData("other"))).Offset > 0,
            "the partition has a leader",
            () => cluster.Logs);
        using KafkaLine line = await KafkaLine.ConnectAsync(cluster[1].Client);
        for (int sequence = Batches - 5; sequence < Batches; sequence++)
        {
            (await line.ProduceAsync(Sequenced, 0, Producer, sequence)).Number("base").ShouldBe(sequence);
        }

        (await line.ProduceAsync(Sequenced, 0, Producer, Batches - 6)).Number("error").ShouldBe((long)ErrorCode.OutOfOrderSequenceNumber);
    }

    /// <summary>The backoff of a1 blocks a2. Key b has an accepted record, a dead letter and an undelivered record.</summary>
    private static async Task WriteOrderedQueueAsync(WalrusConnection walrus)
    {
        WalrusClient client = walrus.Admin;
        await client.CreateTopicAsync(Orders);
        await ConfigureDeadLettersAsync(client, Billing, BillingLetters);
        await client.ConfigureGroupAsync(Billing, new Dictionary<string, string?>(StringComparer.Ordinal)
        {
            ["walrus.share.order"] = "key",
            ["walrus.share.backoff.ms"] = TwelveHours,
            ["walrus.share.backoff.max.ms"] = TwelveHours,
        });
        foreach (string value in (string[])["a1", "a2", "b1", "b2", "b3"])
        {
            await walrus.Producer.ProduceAsync(Orders, value[..1], value);
        }

        IReadOnlyList<Delivery> first = await ReceiveOrdersAsync(client, ("a1", 1), ("b1", 1));
        (await first[0].ReleaseAsync()).ShouldBeTrue();
        (await first[1].AckAsync()).ShouldBeTrue();
        IReadOnlyList<Delivery> second = await ReceiveOrdersAsync(client, ("b2", 1));
        (await second[0].RejectAsync("out of stock", CancellationToken.None)).ShouldBeTrue();
        await Wait.UntilAsync(async () => (await client.GroupAsync(Orders, Billing)).Partitions[0] is { DoneAbove: 2, Archiving: 0 });
    }

    private static async Task CheckOrderedQueueAsync(WalrusConnection walrus)
    {
        WalrusClient client = walrus.Admin;
        TopicRecord<string> letter = await walrus.Reader.ReadAsync<string>(BillingLetters).SingleAsync();
        letter.Key.ShouldBe("b");
        letter.Value.ShouldBe("b2");
        letter.Headers["__dlq.errors.message"].ShouldBe("out of stock");

        // Level 4 did not store the backoff of a1. Its delivery count stays.
        if ((await client.DescribeQueueAsync(Orders, Billing)).Retries is [{ NextAttemptTime: not null } waiting])
        {
            await client.UnblockRecordAsync(new UnblockRecordRequest(Orders, Billing, waiting.Partition, waiting.Offset));
        }

        IReadOnlyList<Delivery> deliveries = await ReceiveOrdersAsync(client, ("a1", 2), ("b3", 1));
        (await deliveries[1].ReleaseAsync()).ShouldBeTrue();
        (await client.ReceiveBatchAsync(Orders, Billing, 5)).ShouldBeEmpty("a2 waits for a1, and b3 is in its backoff");
        (await deliveries[0].AckAsync()).ShouldBeTrue();
        await ReceiveOrdersAsync(client, ("a2", 1));
    }

    private static async Task<IReadOnlyList<Delivery>> ReceiveOrdersAsync(WalrusClient client, params (string?, int)[] expected)
    {
        IReadOnlyList<Delivery> deliveries = await client.ReceiveBatchAsync(Orders, Billing, 5, Wait.Timeout, TimeSpan.FromSeconds(10));
        Delivery[] sorted = [.. deliveries.OrderBy(static delivery => delivery.Offset)];
        sorted.Select(static delivery => (delivery.Data.Text, delivery.Count)).ShouldBe(expected);
        return sorted;
    }

    /// <summary>The letter stays pending, because its topic no longer accepts letters.</summary>
    private static async Task WritePendingLetterAsync(WalrusClient client)
    {
        await ConfigureDeadLettersAsync(client, Audit, AuditLetters);
        await client.ConfigureAsync(AuditLetters, new SettingsPatch().WithConfig(AcceptsLetters, "false"));
        Delivery delivery = (await client.ReceiveBatchAsync(Orders, Audit, 1)).ShouldHaveSingleItem();
        (await delivery.RejectAsync(PendingReason, CancellationToken.None)).ShouldBeTrue();
        (await client.GroupAsync(Orders, Audit)).Partitions[0].Archiving.ShouldBe(1);
    }

    private static async Task ConfigureDeadLettersAsync(WalrusClient client, string group, string topic)
    {
        await client.CreateTopicAsync(topic, settings: new SettingsPatch().WithConfig(AcceptsLetters, "true"));
        await client.ConfigureGroupAsync(group, new Dictionary<string, string?>(StringComparer.Ordinal)
        {
            ["errors.deadletterqueue.topic.name"] = topic,
            ["errors.deadletterqueue.copy.record.enable"] = "true",
        });
    }

    /// <summary>Both schedules are paused, so that their records are still pending when the archive is older than the delay.</summary>
    private static async Task WriteSchedulesAsync(WalrusConnection walrus)
    {
        WalrusClient client = walrus.Admin;
        TimeSpan delay = TimeSpan.FromDays(1);
        DateTimeOffset now = TimeProvider.System.GetUtcNow();
        await client.CreateTopicAsync(Reminders);
        await client.CreateScheduleAsync(Reminders);
        await walrus.Producer.ProduceAsync(Reminders, new ProducerRecord<string>("7", "tomorrow") { DeliverAt = now + delay });

        // The checkpoint must cover a delivered record between two pending ones.
        await client.CreateScheduleAsync(Reminders, Delayed, delay);
        ProducerRecord<string> due = new("7", "delivered") { Headers = { ["walrus-deliver-at"] = "1700000000000" } };
        await walrus.Producer.ProduceAsync(Delayed, "7", "first");
        await walrus.Producer.ProduceAsync(Delayed, due);
        await walrus.Producer.ProduceAsync(Delayed, "7", "second");
        await walrus.Reader.ReadAsync<string>(Delayed, new ReaderOptions { Follow = true })
            .FirstAsync(static record => record.Headers["walrus-schedule-checkpoint"] is { Length: > 0 }).Soon();

        await client.ConfigureAsync(Later, new SettingsPatch().WithConfig(Paused, "true"));
        await client.ConfigureAsync(Delayed, new SettingsPatch().WithConfig(Paused, "true"));
    }

    private static async Task CheckSchedulesAsync(WalrusConnection walrus)
    {
        TopicRecord<string> tomorrow = await walrus.Reader.ReadAsync<string>(Later).FirstAsync();
        ScheduleDocument later = await DescribeScheduleAsync(Later);
        later.Pending.ShouldBe(1);
        later.NextDue.ShouldBe(long.Parse(tomorrow.Headers["walrus-deliver-at"]!, CultureInfo.InvariantCulture));
        (await DescribeScheduleAsync(Delayed)).Pending.ShouldBe(2);

        await walrus.Admin.ConfigureAsync(
            Delayed, new SettingsPatch().WithConfig("walrus.schedule.delay.ms", "0").WithConfig(Paused, "false"));

        await Wait.UntilAsync(async () => (await DescribeScheduleAsync(Delayed)).Pending == 0);
        (await walrus.Reader.ReadAsync<string>(Reminders).Select(static record => record.Value).ToListAsync())
            .ShouldBe(["delivered", "first", "second"]);

        async Task<ScheduleDocument> DescribeScheduleAsync(string topic)
        {
            ScheduleDocument? schedule = null;
            await Wait.UntilAsync(async () =>
            {
                schedule = (await walrus.Admin.DescribeAsync(topic)).Schedule.ShouldNotBeNull();
                return schedule.IsComplete;
            });
            return schedule!;
        }
    }

    private static async Task WriteMirroredQueueAsync(TestCluster cluster, string cli)
    {
        await using TestCluster source =
            await TestCluster.StartAsync(1, settings => settings with { Program = cluster.SettingsOf(1).Program });
        await using WalrusClient sourceClient = source[1].Connect();
        await sourceClient.CreateTopicAsync(Parcels);
        await sourceClient.ConfigureGroupAsync(
            Shipping, new Dictionary<string, string?>(StringComparer.Ordinal) { ["share.delivery.count.limit"] = "7" });
        await sourceClient.PutAsync(Parcels, "accepted");
        await sourceClient.PutAsync(Parcels, "waiting");
        Delivery delivery = (await sourceClient.ReceiveBatchAsync(Parcels, Shipping, 1)).ShouldHaveSingleItem();
        (await delivery.AckAsync()).ShouldBeTrue();

        await using WalrusClient client = cluster[1].Connect();
        await using ChildProcess mirror = ChildProcess.Start(
            cli, ["mirror", "run", source.ClientAddress(1), Parcels, "--addr", cluster.ClientAddress(1), "--timeout", "1m"], source.Folder);
        await Wait.UntilAsync(
            async () => (await client.GroupAsync(Parcels, Shipping)).Partitions is [{ Position: 1, End: 2 }],
            "the queue is mirrored",
            () => mirror.Errors.Text);
        await Wait.UntilAsync(async () => (await client.GetGroupConfigsAsync(Shipping)).ContainsKey("share.delivery.count.limit"));
    }

    private static async Task WriteBatchesAsync(TestCluster cluster)
    {
        await using WalrusClient client = cluster[1].Connect();
        await client.CreateTopicAsync(Sequenced, settings: new SettingsPatch { SegmentEntries = new SettingChange<long>(SegmentRecords) });
        using KafkaLine line = await KafkaLine.ConnectAsync(cluster[1].Client);
        for (int sequence = 0; sequence < Batches; sequence++)
        {
            if (sequence == SegmentRecords)
            {
                await Wait.UntilAsync(async () => (await client.StateAsync(Sequenced)).CurrentSegment > 1);
            }

            await Wait.UntilAsync(async () => (await line.ProduceAsync(Sequenced, 0, Producer, sequence)).Number("error") == 0);
        }
    }
}
