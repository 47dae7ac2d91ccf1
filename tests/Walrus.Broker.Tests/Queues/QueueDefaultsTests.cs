using System.Text.Json.Nodes;
using Confluent.Kafka;
using Walrus.Broker.Tests.Typed;
using Walrus.Client;
using Walrus.Protocol;
using Walrus.Testing;
using static Walrus.Broker.Tests.Queues.Jobs;

namespace Walrus.Broker.Tests.Queues;

/// <summary>Queues for which nobody has set a config.</summary>
public sealed class QueueDefaultsTests : TypedClientFixture
{
    private WalrusClient Client => Connection.Admin;

    [Fact]
    public async Task ShareConsumer_ThatReleasesAJobFiveTimes_LeavesALetterWithACopy()
    {
        await Client.RegisterAsync(Topic);
        using ShareLine line = await ShareLine.OpenAsync(Server.Address);
        await line.FetchAsync();
        await Client.AddAsync("charge");

        for (int attempt = 0; attempt < 5; attempt++)
        {
            JsonNode fetched = await line.FetchAsync(waitMs: 5_000);
            fetched.ToJsonString().ShouldContain($"\"deliveries\":{attempt + 1}");
            await line.AcknowledgeAsync(0, 0, "2");
        }

        await Client.UntilAsync(static at => at.Lag == 0);
        DeadLetterListDocument list = await Client.ListDeadLettersAsync(new(Topic, Group));
        (list.Topic, list.Letters.ShouldHaveSingleItem().ValueBytes, list.Letters[0].DeliveryCount).ShouldBe(("workers.dead", 6, 5));
    }

    [Fact]
    public async Task NativeQueue_BeforeItsFirstLetter_HasNoTopicAndNoConfigs()
    {
        await ProduceAsync("first");
        await using WalrusConnection worker = new(new WalrusOptions { ConnectionString = Server.Address, CreateTopics = false });
        await worker.Consumer.ReceiveAsync<string>(Topic, Group).Select(Accept).FirstAsync().Soon();

        QueueDocument queue = (await Client.DescribeGroupAsync(Group, Topic)).ShouldHaveSingleItem().Queue!;

        (queue.DeliveryLimit, queue.BackoffMs, queue.HasDeadLetterTopic).ShouldBe((11, 1_000, true));
        (await Client.GetGroupConfigsAsync(Group)).ShouldBeEmpty();
        (await Client.TopicsAsync()).ShouldNotContain(static topic => topic.Name == "workers.dead");
        (await Client.ListDeadLettersAsync(new(Topic, Group))).Total.ShouldBe(0);
        await Should.ThrowAsync<ServerErrorException>(() => Client.RetryDeadLettersAsync(Topic, "wrokers"));
    }

    [Theory]
    [InlineData(7)]
    [InlineData(249)]
    public async Task Reject_WithoutConfigs_CreatesATopicThatKeepsTheLetter(int nameLength)
    {
        string group = new('w', nameLength);
        await ProduceAsync("first");

        await (await Client.ReceiveAsync(Topic, group).FirstAsync()).RejectAsync();

        await Wait.UntilAsync(async () => (await Client.DescribeQueueAsync(Topic, group)).DeadLetters is { Count: 1, IsKept: true });
    }

    [Fact]
    public async Task Queue_WithTheNameOfAKafkaGroup_StartsAtItsOffsets()
    {
        await Client.RegisterAsync(Topic, partitions: 2);
        foreach (int partition in new[] { 0, 0, 1 })
        {
            await WalrusCli.RunAsync("job\n"u8.ToArray(), ["produce", Topic, "--partition", $"{partition}", "--addr", Server.Address]);
        }

        ConsumerConfig config = new() { BootstrapServers = Server.Address, GroupId = Group };
        using (IConsumer<string, string> consumer = new ConsumerBuilder<string, string>(config).Build())
        {
            consumer.Commit([new TopicPartitionOffset(Topic, 0, 1)]);
        }

        string[] jobs = await Client.ReceiveAsync(Topic, Group).Select(static job => $"{job.Partition}:{job.Offset}").ToArrayAsync();

        jobs.ShouldBe(["0:1", "1:0"], ignoreOrder: true);
    }

    [Fact]
    public async Task Describe_WhileAnotherTopicHasTheDefaultName_SaysWhyLettersWait()
    {
        await Connection.Producer.ProduceAsync($"{Group}.dead", "key", "the application's own");
        await Connection.Producer.ProduceAsync(Topic, "key", "job");
        await (await Client.ReceiveBatchAsync(Topic, Group, 1))[0].RejectAsync();

        QueueStatusDocument status = await Client.DescribeQueueAsync(Topic, Group);

        status.DeadLetterProblem.ShouldNotBeNull().ShouldMention($"{Group}.dead", "errors.deadletterqueue.group.enable=true");
    }

    [Theory]
    [InlineData(1)]
    [InlineData(0)]
    [InlineData(-5)]
    public async Task OrderedQueue_AfterPartitionsAreAdded_FinishesEachKeysOlderRecordFirst(int secondsLater)
    {
        DateTimeOffset now = TimeProvider.System.GetUtcNow();
        string[] keys = [.. Enumerable.Range(0, 20).Select(static number => $"account-{number}")];
        await Client.RegisterAsync(Topic, partitions: 2);
        await Client.SetAsync("walrus.share.order=key");
        await Connection.Producer.ProduceBatchAsync(Topic, keys.Select(key => new ProducerRecord<string>(key, "open") { Timestamp = now }));
        await WalrusCli.RunAsync(["topics", "add-partitions", Topic, "--total", "5", "--addr", Server.Address]);
        await using WalrusConnection later = new(Server.Address);
        DateTimeOffset then = now.AddSeconds(secondsLater);
        await later.Producer.ProduceBatchAsync(Topic, keys.Select(key => new ProducerRecord<string>(key, "close") { Timestamp = then }));

        Delivery[] first = await ReceiveAllAsync();
        await Task.WhenAll(first.Skip(1).Select(static job => job.AckAsync()));
        Delivery[] second = await ReceiveAllAsync();
        await first[0].AckAsync();

        first.Select(static job => job.Data.Text).ShouldBe(Enumerable.Repeat("open", 20));
        second.Select(static job => job.Data.Text).ShouldBe(Enumerable.Repeat("close", 19));
        (await ReceiveAllAsync()).ShouldHaveSingleItem().Data.Key!.Value.ToArray().ShouldBe(first[0].Data.Key!.Value.ToArray());
    }

    [Fact]
    public async Task Letter_OfAnException_HasItsTypeAndStackAndIsSelectedByAHeader()
    {
        foreach (string tenant in new[] { "acme", "other" })
        {
            ProducerRecord<string> job = new("a", tenant) { Headers = new() { ["tenant"] = tenant } };
            await Connection.Producer.ProduceAsync(Topic, job);
        }

        using CancellationTokenSource stop = new();
        QueueOptions options = new() { DeliveryLimit = 2, Backoff = TimeSpan.Zero };
        Task workers = Connection.Consumer.ProcessAsync<string>(Topic, Group, JamThePrinter, options, stop.Token);
        await Server.TestKit.WaitForGroupAsync(Group, Topic);
        await stop.CancelAsync();
        await workers;

        DeadLetterFilter acme = new() { Headers = new Dictionary<string, string> { ["tenant"] = "acme" } };
        DeadLetterDocument letter = (await Client.ListDeadLettersAsync(new(Topic, Group, acme))).Letters.ShouldHaveSingleItem();
        string shown = await WalrusCli.RunAsync(
            ["groups", "letters", Topic, Group, "--header", "tenant=acme", "--letter", $"0:{letter.Id.Offset}", "--addr", Server.Address]);

        (letter.ErrorType, letter.ValueBytes).ShouldBe(("System.IO.IOException", 4));
        shown.ShouldMention("paper jam in tray 2", nameof(JamThePrinter));
    }

    private static Task JamThePrinter(QueueRecord<string> record, CancellationToken cancellationToken) =>
        throw new IOException("paper jam\r\nin tray 2");

    private static QueueRecord<string> Accept(QueueRecord<string> record)
    {
        record.Accept();
        return record;
    }

    private Task<Delivery[]> ReceiveAllAsync() =>
        Client.ReceiveAsync(Topic, Group, new() { IsWhole = true, Visibility = TimeSpan.FromHours(1) }).ToArrayAsync().AsTask();
}
