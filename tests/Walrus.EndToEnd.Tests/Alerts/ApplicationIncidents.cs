using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Walrus.Client;

namespace Walrus.EndToEnd.Tests.Alerts;

/// <summary>Faults of groups, queues, schedules and transactions. Each has its own topic, so they can overlap.</summary>
internal static class ApplicationIncidents
{
    public static Incident StoppedConsumer { get; } = new(
        static async cluster =>
        {
            await cluster.RunAsync("topics create invoices -p 3", "groups reset billing --topic invoices --kind kafka --to start");
            await ProduceAsync(cluster, "invoices", 561, TimeSpan.FromMinutes(20));
        },
        static cluster => cluster.RunAsync("groups reset billing --to end"),
        new ExpectedAlert("WalrusConsumersBehind", "Group billing has 561 records left in invoices, .*", "lag 561")
        {
            Labels = "group=\"billing\"",
        });

    public static Incident ExpiringBacklog { get; } = new(
        static async cluster =>
        {
            await cluster.RunAsync("topics create clicks retention.ms=10h", "groups create-queue clicks counters");
            await ProduceAsync(cluster, "clicks", 3, TimeSpan.FromHours(8));
        },
        static cluster => cluster.RunAsync("groups reset counters --to end"),
        new ExpectedAlert("WalrusBacklogNearsRetention", ".* of group counters in clicks", "soon delete .* group counters in clicks"));

    public static Incident DeletedJobs { get; } = new(
        static async cluster =>
        {
            await cluster.RunAsync("groups create-queue scans scanners");
            await ProduceAsync(cluster, "scans", 3, TimeSpan.Zero);
            await cluster.RunAsync("topics delete-records scans --before end", "consume scans --group scanners --ack");
        },
        static _ => Task.CompletedTask,
        new ExpectedAlert("WalrusQueueRecordsRemoved", "Unfinished records were deleted .*", "scanners has lost 3 .* from offset 0"));

    public static Incident RejectedJobs { get; } = new(
        static async cluster =>
        {
            await cluster.RunAsync("groups create-queue mails senders");
            await RejectAsync(cluster, "mails", "senders", 2);
        },
        static cluster => cluster.RunAsync("groups discard mails senders --all"),
        new ExpectedAlert("WalrusOpenDeadLetters", "Group senders has 2 open dead letters of mails", "2 dead letters open"));

    public static Incident MissingDeadLetterTopic { get; } = new(
        static async cluster =>
        {
            // The broker would create a missing printers.dead again.
            await cluster.RunAsync(
                "topics create misprints errors.deadletterqueue.group.enable=true",
                "groups config printers errors.deadletterqueue.topic.name=misprints",
                "groups create-queue labels printers",
                "topics delete misprints");
            await RejectAsync(cluster, "labels", "printers", 1);
        },
        static cluster => cluster.RunAsync("groups reset printers --to end"),
        new ExpectedAlert("WalrusDeadLettersFail", ".* cannot write dead letters", "printers cannot write .* does not exist"));

    /// <summary>Each partition has an overdue record, so several nodes report the topic.</summary>
    public static Incident PausedSchedule { get; } = new(
        static async cluster =>
        {
            await cluster.RunAsync("topics create reminders -p 3", "topics schedule reminders");
            await cluster.RunAsync("topics configure reminders.later walrus.schedule.paused=true");
            await ProduceAsync(cluster, "reminders.later", 3, TimeSpan.FromHours(2));
        },
        static cluster => cluster.RunAsync("topics configure reminders.later walrus.schedule.paused=false"),
        new ExpectedAlert("WalrusScheduleOverdue", "Scheduled records of reminders.later are 2h .* overdue", "the schedule is paused"));

    public static Incident AbandonedTransaction { get; } = new(
        static async cluster =>
        {
            await cluster.RunAsync("topics create payments");
            await Task.Run(() => AbandonTransaction(cluster));
        },
        static cluster => cluster.RunAsync("transactions abort checkout"),
        new ExpectedAlert("WalrusTransactionOpen", @"A transaction on .* has been open for (1m )?[\d.]+s", "checkout"));

    /// <summary>Every node stores the grants, of which it allows 20,000.</summary>
    public static Incident TooManyGrants { get; } = new(
        static async cluster =>
        {
            using IAdminClient admin = ConnectAsAdministrator(cluster);
            foreach (AclBinding[] grants in Enumerable.Range(0, 12_400).Select(static number => UnusedGrant($"t{number}")).Chunk(400))
            {
                await admin.CreateAclsAsync(grants);
            }
        },
        static async cluster =>
        {
            using IAdminClient admin = ConnectAsAdministrator(cluster);
            await admin.DeleteAclsAsync([UnusedGrant(topic: null).ToFilter()], new() { RequestTimeout = Wait.Timeout });
        },
        new ExpectedAlert("WalrusStateLimit", @"A node uses 62(\.\d+)?% of its memory limit for grants", "Delete what is unused"));

    private static IAdminClient ConnectAsAdministrator(MonitoredCluster cluster) =>
        new AdminClientBuilder(new ClientConfig(cluster.Site.Kafka) { SaslUsername = "admin" }).SetLogHandler(static (_, _) => { }).Build();

    private static AclBinding UnusedGrant(string? topic) => new()
    {
        Pattern = new() { Type = ResourceType.Topic, Name = topic, ResourcePatternType = ResourcePatternType.Literal },
        Entry = new() { Principal = "User:unused", Host = "*", Operation = AclOperation.Read, PermissionType = AclPermissionType.Allow },
    };

    /// <summary>Writes to the partitions in turn. In a schedule topic, the records are due at their timestamps.</summary>
    private static async Task ProduceAsync(MonitoredCluster cluster, string topic, int count, TimeSpan age)
    {
        await using WalrusClient client = cluster.Site.Connect();
        int partitions = (await client.DescribeAsync(topic)).Partitions.Count;
        Timestamp time = new(TimeProvider.System.GetUtcNow() - age);
        Headers headers = [new Header("walrus-deliver-at", System.Text.Encoding.ASCII.GetBytes($"{time.UnixTimestampMs}"))];
        using IProducer<int, string> producer = cluster.Site.CreateProducer<string>();
        await Task.WhenAll(Enumerable.Range(0, count).Select(number => producer.ProduceAsync(
            new TopicPartition(topic, number % partitions), new() { Key = number, Value = "x", Timestamp = time, Headers = headers })));
    }

    private static async Task RejectAsync(MonitoredCluster cluster, string topic, string group, int count)
    {
        await ProduceAsync(cluster, topic, count, TimeSpan.Zero);
        await using WalrusClient client = cluster.Site.Connect();
        await foreach (Delivery job in client.ReceiveAsync(topic, group).Take(count))
        {
            (await job.RejectAsync()).ShouldBeTrue();
        }
    }

    private static void AbandonTransaction(MonitoredCluster cluster)
    {
        ProducerConfig config = new(cluster.Site.Kafka) { TransactionalId = "checkout", TransactionTimeoutMs = 600_000 };
        using IProducer<Null, string> producer = new ProducerBuilder<Null, string>(config).SetLogHandler(static (_, _) => { }).Build();
        producer.InitTransactions(Wait.Timeout);
        producer.BeginTransaction();
        producer.Produce("payments", new() { Value = "x" });
        producer.Flush(Wait.Timeout).ShouldBe(0);
    }
}
