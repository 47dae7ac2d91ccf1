using System.Net.Http.Json;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Walrus.Testing;
using Walrus.Testing.Processes;
using static Walrus.Broker.Tests.Mirrors.MirrorSites;

namespace Walrus.Broker.Tests.Mirrors;

public sealed class MirrorCommandTests
{
    [Fact]
    public async Task Promote_OfRecordsThatTheTopicNowRejects_CopiesEverythingAtTheSameOffsets()
    {
        await using MirrorSites sites = await StartAsync();
        await FillAsync(sites.Source);
        await AdministerAsync(sites.Source, """
            topics configure orders max.message.bytes=1000 retention.ms=86400000 confluent.value.schema.validation=true
            topics delete-records orders --before 1
            grants add shop write orders* --deny
            grants add shop write shop-1 --on transactional-id
            """);
        (await RegisterAsync(sites.Source, "string")).ShouldContain("\"id\":1");
        using IConsumer<string?, string?> before = Consumer(sites.Source);
        before.Commit([new TopicPartitionOffset(Topic, 0, 3)]);

        await sites.RunAsync(0, "promote", "ord*", "--acls", "--schemas", sites.Source.SchemaRegistryUrl);

        Read(sites.Target).ShouldBe(Read(sites.Source));
        using IConsumer<string?, string?> after = Consumer(sites.Target);
        after.Committed([new TopicPartition(Topic, 0)], Wait.Timeout)[0].Offset.Value.ShouldBe(3);
        const string listings = "grants list\nschemas list";
        (await AdministerAsync(sites.Target, listings)).ShouldBe(await AdministerAsync(sites.Source, listings));
        (await AdministerAsync(sites.Target, "topics describe orders")).ShouldMatch("(?s)1d.*validation +true.*bytes +1000.*LogAppendTime");
        (await RegisterAsync(sites.Target, "bytes")).ShouldContain("\"id\":1000002");
    }

    [Fact]
    public async Task MirrorTopic_UntilItIsPromoted_RejectsEveryWriter()
    {
        await using MirrorSites sites = await StartAsync();
        await sites.Source.TestKit.SeedAsync(Topic, "a", "b");
        await using ChildProcess run = sites.Start("run", Topic);
        await run.Errors.FindAsync(static line => line == "caught up");
        using IProducer<string?, string?> producer = Producer(sites.Target);
        using IProducer<string?, string?> transactional = Producer(sites.Target, "early");
        using IAdminClient admin = new DependentAdminClientBuilder(producer.Handle).Build();

        await admin.AlterConfigsAsync(new() { [new() { Type = ResourceType.Topic, Name = Topic }] = [] });
        (await Should.ThrowAsync<KafkaException>(producer.ProduceAsync(Topic, new()))).Error.Code.ShouldBe(ErrorCode.PolicyViolation);
        (await WalrusCli.FailAsync("put", Topic, "x", "--addr", sites.Target.Address)).ShouldContain("read-only mirror");
        await Should.ThrowAsync<CreatePartitionsException>(admin.CreatePartitionsAsync([new() { Topic = Topic, IncreaseTo = 2 }]));
        transactional.InitTransactions(Wait.Timeout);
        transactional.BeginTransaction();
        await Should.ThrowAsync<KafkaException>(transactional.ProduceAsync(Topic, new()).Soon());
        using IProducer<string?, string?> successor = Producer(sites.Target, "early");
        successor.InitTransactions(Wait.Timeout); // Writes abort markers to the partitions of an open transaction.

        await sites.RunAsync(0, "promote", Topic);
        (await producer.ProduceAsync(Topic, new())).Offset.Value.ShouldBe(2);
        (await run.WaitForExitAsync()).ShouldBe(0);
        (await sites.RunAsync(0, "promote", Topic)).ShouldContain("already promoted");
        await sites.Source.TestKit.SeedAsync(Topic, "late", "later");
        (await sites.RunAsync(1, "promote", Topic)).ShouldContain("moved 2 offsets past the promotion");
        await AdministerAsync(sites.Source, "topics delete orders\ntopics create orders");
        (await sites.RunAsync(4, "status", Topic)).ShouldNotContain("delete");
    }

    [Fact]
    public async Task Promote_AfterARestartWithAnIdleGroupAheadOnTheTarget_SetsTheOffsetOfTheSource()
    {
        await using MirrorSites sites = await StartAsync();
        await FillAsync(sites.Source);
        await sites.CatchUpAsync();
        using IConsumer<string?, string?> old = Consumer(sites.Source);
        using IConsumer<string?, string?> moved = Consumer(sites.Target);
        old.Commit([new TopicPartitionOffset(Topic, 0, 1)]);
        moved.Commit([new TopicPartitionOffset(Topic, 0, 3)]);

        await sites.RunAsync(0, "promote", Topic);

        moved.Committed([new TopicPartition(Topic, 0)], Wait.Timeout)[0].Offset.Value.ShouldBe(1);
    }

    [Fact]
    public async Task Promote_WithAnOpenTransactionAndAConsumer_NamesBothAndPromotesNothing()
    {
        await using MirrorSites sites = await StartAsync();
        using IConsumer<string?, string?> member = Consumer(sites.Source);
        member.Subscribe(Topic);
        member.Consume(Wait.Timeout).IsPartitionEOF.ShouldBeTrue();
        using IProducer<string?, string?> producer = Producer(sites.Source, "open");
        producer.InitTransactions(Wait.Timeout);
        producer.BeginTransaction();
        await producer.ProduceAsync(Topic, new());

        string output = await sites.RunAsync(1, "promote", Topic, "--wait", "1s");

        output.ShouldContain("orders/0: a transaction is open at offset 0");
        output.ShouldContain("group billing still reads orders");
        (await AdministerAsync(sites.Target, "topics describe orders")).ShouldContain("read-only mirror");
    }

    [Fact]
    public async Task Status_AfterTheSourceHasChanged_NamesEachTopicThatCannotContinue()
    {
        await using MirrorSites sites = await StartAsync();
        await AdministerAsync(sites.Source, "topics create again\ntopics create gone\ntopics create fine\nput orders a");
        await sites.CatchUpAsync();
        await AdministerAsync(sites.Target, "topics create taken");
        await AdministerAsync(sites.Source, """
            topics delete again
            topics delete gone
            topics create again
            topics create taken
            put fine a
            put orders b
            put orders c
            topics delete-records orders --before 2
            """);

        string status = await sites.RunAsync(4, "status", "*");

        status.ShouldMatch("fine +behind +1 +1");
        status.ShouldContain("again: the topic was recreated");
        status.ShouldContain("gone: the source no longer has this topic");
        status.ShouldContain("orders/0: the source deleted offsets 1 to 1");
        status.ShouldContain("taken: the target has a topic of this name");
        await sites.RunAsync(0, "promote", Topic, "--skip-lost");
        Read(sites.Target).Select(static record => record.Split(' ')[0]).ShouldBe(["2", "end"]);
    }

    [Fact]
    public async Task Restore_OfAMirrorTopic_CreatesAnOrdinaryTopic()
    {
        using TempDirectory folder = new();
        await using MirrorSites sites = await StartAsync();
        await FillAsync(sites.Source);
        await sites.CatchUpAsync();

        await WalrusCli.RunAsync("backup", folder.Path, "--addr", sites.Target.Address);
        await WalrusCli.RunAsync("restore", folder.Path, Topic, "--as", "copy", "--addr", sites.Target.Address);

        Read(sites.Target, "copy").ShouldBe(Read(sites.Source));
        (await sites.Target.TestKit.SeedAsync("copy", "new")).ShouldHaveSingleItem();
    }

    /// <summary>Writes a committed and an aborted transaction with each timestamp type.</summary>
    private static async Task FillAsync(WalrusBroker broker)
    {
        using IProducer<string?, string?> producer = Producer(broker, "filler");
        producer.InitTransactions(Wait.Timeout);
        foreach (string type in (string[])["CreateTime", "LogAppendTime"])
        {
            await AdministerAsync(broker, $"topics configure orders max.message.bytes=8000000 message.timestamp.type={type}");
            producer.BeginTransaction();
            await producer.ProduceAsync(Topic, new() { Key = "large", Value = new Random(1).GetHexString(3_000_000) });
            await producer.ProduceAsync(Topic, new() { Key = "", Value = null, Headers = new() { { "h", null }, { "h", [] } } });
            await producer.ProduceAsync(Topic, new() { Key = null, Value = "", Timestamp = new(7, TimestampType.CreateTime) });
            producer.CommitTransaction(Wait.Timeout);
            producer.BeginTransaction();
            await producer.ProduceAsync(Topic, new() { Value = "aborted" });
            producer.AbortTransaction(Wait.Timeout);
        }
    }

    private static async Task<string> RegisterAsync(WalrusBroker broker, string type)
    {
        using HttpClient http = new();
        using HttpResponseMessage response =
            await http.PostAsJsonAsync($"{broker.SchemaRegistryUrl}/subjects/orders-value/versions", new { schema = $"\"{type}\"" });
        return await response.Content.ReadAsStringAsync();
    }
}
