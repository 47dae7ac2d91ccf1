using System.Diagnostics;
using System.Text;
using System.Text.Json.Serialization;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Walrus.Broker;
using Walrus.Client;
using Walrus.EntityFrameworkCore.Tests.Fixtures;
using Walrus.Protocol;

namespace Walrus.EntityFrameworkCore.Tests;

public sealed class SqliteOutboxTests(SqliteDatabases databases) : OutboxTests(databases), IClassFixture<SqliteDatabases>;

public abstract class OutboxTests(IDatabases databases)
{
    protected IDatabases Databases => databases;

    private protected Task<Shop> CreateShopAsync(params WalrusTopic[] topics) => Shop.CreateAsync(databases, topics);

    [Fact]
    public async Task Record_OfEachKindOfSave_IsPublishedOnlyIfItCommitsAndWithoutAPoll()
    {
        await using Shop shop = await CreateShopAsync();
        Instance app = await shop.StartAsync();

        await app.RunAsync(static (_, outbox) => outbox.AddAsync("orders", "7", "never saved"));
        await app.SaveAsync("7", "saved");
        await shop.UntilPublishedAsync();
        await app.RunAsync(static (db, outbox) =>
        {
            outbox.Add("orders", "7", "saved synchronously");
            return Task.FromResult(db.SaveChanges());
        });
        await shop.UntilPublishedAsync();
        foreach (bool commits in new[] { false, true })
        {
            await app.RunInStrategyAsync(async (db, outbox) =>
            {
                await using IDbContextTransaction transaction = await db.Database.BeginTransactionAsync();
                outbox.Add("orders", "7", commits ? "committed" : "rolled back");
                await db.SaveChangesAsync();
                await (commits ? transaction.CommitAsync() : transaction.RollbackAsync());
            });
        }

        (await shop.PublishedAsync()).ShouldBe(["saved", "saved synchronously", "committed"]);
        shop.Log.Lines.ShouldHaveSingleItem().ShouldMention("unsaved record", "orders", "ShopContext");
    }

    [Fact]
    public async Task Commit_WithAnUnsavedRecord_IsRefusedUntilItIsSaved()
    {
        await using Shop shop = await CreateShopAsync();
        Instance app = await shop.StartAsync();

        await app.RunInStrategyAsync(static async (db, outbox) =>
        {
            await using IDbContextTransaction transaction = await db.Database.BeginTransactionAsync();
            outbox.Add("orders", "7", "herrings");
            (await Should.ThrowAsync<InvalidOperationException>(() => transaction.CommitAsync())).Message.ShouldMention("SaveChanges");
            await db.SaveChangesAsync(acceptAllChangesOnSuccess: false);
            await transaction.CommitAsync();
        });

        (await shop.PublishedAsync()).ShouldBe(["herrings"]);
    }

    [Fact]
    public async Task Relay_WhoseReadsOutlastItsLease_StillPublishes()
    {
        await using Shop shop = await CreateShopAsync();
        Instance app = await shop.StartAsync(static options => options.LeaseDuration = TimeSpan.FromSeconds(1));
        app.Faults.ReadDelay = TimeSpan.FromMilliseconds(1_100);

        await app.SaveAsync("7", "first", "second");

        (await shop.PublishedAsync()).ShouldBe(["first", "second"]);
    }

    [Fact]
    public async Task Record_WithEveryField_ArrivesUnchangedWithItsIdAndTrace()
    {
        await using Shop shop = await CreateShopAsync(new WalrusTopic("orders", Partitions: 3));
        Instance app = await shop.StartAsync();
        DateTimeOffset time = DateTimeOffset.FromUnixTimeSeconds(TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() - 60);
        RecordHeaders headers = new() { { "tag", "1"u8.ToArray() }, { "tag", Array.Empty<byte>() }, { "größe", null } };
        headers[OutboxRecord.IdHeader] = "copied";
        Guid id = default;
        using Activity request = new Activity("request").Start();

        await app.RunAsync((db, outbox) =>
        {
            id = outbox.Add("orders", new ProducerRecord<byte[]>(null, [0, 255])
            {
                KeyBytes = new byte[] { 254 },
                Headers = headers,
                Partition = 2,
                Timestamp = time,
            });
            outbox.Add("orders", new ProducerRecord<byte[]?>(null, null) { Partition = 2 });
            outbox.Add("orders", new ProducerRecord<byte[]>("", []) { Partition = 2 });
            return db.SaveChangesAsync();
        });

        await shop.UntilPublishedAsync();
        List<TopicRecord<byte[]>> records = await shop.ReadAsync<byte[]>("orders");
        records.Select(static one => (one.Partition, one.KeyBytes?.Length, one.Value?.Length))
            .ShouldBe([(2, 1, 2), (2, null, null), (2, 0, 0)]);
        records[0].Value.ShouldBe([0, 255]);
        records[0].Timestamp.ShouldBe(time);
        records[0].Headers.Select(static one => $"{one.Key}={(one.Value is { } value ? Encoding.UTF8.GetString(value.Span) : "null")}")
            .ShouldBe(["tag=1", "tag=", "größe=null", $"traceparent={request.Id}", $"walrus-record-id={id}"]);
    }

    [Fact]
    public async Task Values_OfADerivedTypeAndAnAsynchronousSerializer_AreStoredAsByTheProducer()
    {
        await using Shop shop = await CreateShopAsync();
        GatedSerializer serializer = new();
        Instance app = await shop.StartAsync(configure: walrus => walrus.AddSerializer(serializer));

        await app.RunAsync(async (db, outbox) =>
        {
            outbox.Add("orders", "7", new Paid(12));
            Should.Throw<InvalidOperationException>(() => outbox.Add("orders", "7", 1)).Message.ShouldMention("Int32", "AddAsync");
            Should.Throw<ArgumentException>(() => outbox.Add("no spaces", "7", "value"));
            Task adding = outbox.AddAsync("orders", "7", 2);
            serializer.Gate.SetResult();
            await adding;
            await db.SaveChangesAsync();
        });

        (await shop.PublishedAsync()).ShouldBe(["""{"$type":"paid","amount":12}""", "number 2"]);
    }

    [Fact]
    public async Task Records_OfCompetingInstances_ArriveOnceAndInOrderWithAnEmptyLog()
    {
        await using Shop shop = await CreateShopAsync();
        Instance[] apps = await Task.WhenAll(shop.StartAsync(), shop.StartAsync());
        string[] keys = ["a", "b", "c"];

        await Task.WhenAll(keys.Select(key => Task.Run(async () =>
        {
            for (int round = 0; round < 12; round++)
            {
                await apps[round % 2].SaveAsync(key, [.. Enumerable.Range(round * 5, 5).Select(number => $"{key}{number}")]);
            }
        })));

        ILookup<char, string> published = (await shop.PublishedAsync()).ToLookup(static value => value[0]);
        keys.ShouldAllBe(key => published[key[0]].SequenceEqual(Enumerable.Range(0, 60).Select(number => $"{key}{number}")));
        shop.Log.Lines.ShouldBeEmpty();
    }

    [Fact]
    public async Task Record_ThatTheBrokerRejects_BlocksOnlyItsKeyAndIsReportedUntilItFits()
    {
        await using Shop shop = await CreateShopAsync(
            new WalrusTopic("orders") { Settings = new Dictionary<string, string> { ["max.message.bytes"] = "2000" } });
        Instance app = await shop.StartAsync(Shop.PollOften);
        string large = new('x', 3_000);
        string[] behind = [.. Enumerable.Range(0, 520).Select(static number => $"{number}")]; // More than the relay reads at once

        await app.SaveAsync("blocked", ["before", large, .. behind]);
        await app.SaveAsync("free", "passes");

        await shop.Cluster.TestKit.WaitForRecordsAsync("orders", static record => record.Key == "free", timeout: Wait.Timeout);
        await Wait.UntilAsync(async () => (await app.CheckOutboxAsync()).Data["pending"] is 521L); // Published rows are deleted later.
        await Wait.UntilAsync(() => app.Observe("walrus.outbox.failed").Count > 0);
        await Wait.UntilAsync(() => app.Observe("walrus.outbox.pending") is ["521 ShopContext"]);
        app.Observe("walrus.outbox.failed").ShouldHaveSingleItem().ShouldStartWith("1 ShopContext orders ");
        app.Observe("walrus.outbox.age").ShouldHaveSingleItem().ShouldNotBe("0 ShopContext");
        HealthCheckResult health = await app.CheckOutboxAsync();
        health.Status.ShouldBe(HealthStatus.Degraded);
        health.Description.ShouldMention("521", "orders", "max.message.bytes");

        await app.Admin.ConfigureAsync("orders", new SettingsPatch().WithConfig("max.message.bytes", "10000"));

        (await shop.PublishedAsync()).ShouldBe(["before", "passes", large, .. behind]);
        (await app.CheckOutboxAsync()).Status.ShouldBe(HealthStatus.Healthy);
        shop.Log.Lines.ShouldHaveSingleItem().ShouldMention("orders", "max.message.bytes");
    }

    [Fact]
    public async Task Records_WhileTheBrokerIsDown_AreSavedReportedAndPublishedLater()
    {
        await using Shop shop = await CreateShopAsync();
        shop.Cluster.Kill(1);
        Instance app = await shop.StartAsync(static options => options.DegradedAfter = TimeSpan.FromMilliseconds(1));

        await app.SaveAsync("7", "first");
        await app.SaveAsync("7", "second");

        HealthCheckResult health = await app.CheckOutboxAsync();
        health.Status.ShouldBe(HealthStatus.Degraded);
        health.Data["pending"].ShouldBe(2L);
        await shop.Cluster.RestartAsync(1);
        (await shop.PublishedAsync()).ShouldBe(["first", "second"]);
    }

    [Fact]
    public async Task Records_ThatAreTooLargeOrHaveNoSchedule_AreReportedWithTheFix()
    {
        await using Shop shop = await CreateShopAsync();
        Instance app = await shop.StartAsync();

        await app.RunAsync(static (db, outbox) =>
        {
            outbox.Add("orders", "large", new string('x', 1_200_000));
            outbox.Add("reminders", new ProducerRecord<string>("7", "later") { DeliverAt = TimeProvider.System.GetUtcNow().AddDays(1) });
            return db.SaveChangesAsync();
        });

        await shop.Log.UntilAsync("Raise the topic's max.message.bytes");
        await shop.Log.UntilAsync("create the topic and then its schedule");
    }

    [Fact]
    public async Task Shutdown_WhileTheBrokerIsDown_LeavesTheRecordInTheTableAndNotInTheProducer()
    {
        await using Shop shop = await CreateShopAsync(new WalrusTopic("orders"));
        shop.Cluster.Kill(1);
        Instance app = await shop.StartAsync();
        await app.SaveAsync("7", "first");
        await Wait.UntilAsync(() => shop.QueryAsync(static db => db.Set<WalrusLease>().AnyAsync(lease => lease.Id == "outbox")));

        await app.Host.StopAsync();

        await shop.Cluster.RestartAsync(1);
        await app.Producer.ProduceAsync("orders", "7", "direct");
        await shop.StartAsync();
        (await shop.PublishedAsync()).ShouldBe(["direct", "first"]);
    }

    [Fact]
    public async Task Relay_ThatAloneCannotReachTheBroker_LeavesItsRecordsToAnother()
    {
        await using WalrusCluster unreachable = await WalrusCluster.StartAsync(nodes: 1);
        unreachable.Kill(1);
        await using Shop shop = await CreateShopAsync();
        Instance cutOff = await shop.StartAsync(Shop.PollOften, walrus => walrus.Services.PostConfigure<WalrusOptions>(options =>
        {
            options.ConnectionString = unreachable.ConnectionString;
            options.DeliveryTimeout = TimeSpan.FromSeconds(1);
        }));
        await cutOff.SaveAsync("7", "first", "second");
        await shop.Log.UntilAsync("could not publish");

        await shop.StartAsync(Shop.PollOften);

        (await shop.PublishedAsync()).ShouldBe(["first", "second"]);
    }

    [Fact]
    public async Task Relay_ThatIsPausedBeforeItsDeleteAndReturns_LosesAndReordersNothingForAnInbox()
    {
        await using Shop shop = await CreateShopAsync();
        Instance paused = await shop.StartAsync(static options => options.LeaseDuration = TimeSpan.FromSeconds(1));
        TaskCompletionSource reached = new();
        TaskCompletionSource resumed = new();
        paused.Faults.BeforeNextDelete(() =>
        {
            reached.SetResult();
            return resumed.Task;
        });
        await paused.SaveAsync("7", "first", "second");
        await reached.Task.Soon();

        Instance other = await shop.StartHandlingAsync(static queue => queue.OrderByKey = true, Shop.PollOften);
        await other.SaveAsync("7", "third");
        await shop.UntilPublishedAsync();
        await paused.SaveAsync("7", "fourth");
        resumed.SetResult();

        (await shop.NotesAsync()).ShouldBe(["first", "second", "third", "fourth"]);
        (await shop.PublishedAsync()).Count(static value => value == "first").ShouldBe(2);
    }

    [Fact]
    public async Task ScheduledRecord_ThatTheRelayRepeats_IsHandledOnceWhenItIsDue()
    {
        await using Shop shop = await CreateShopAsync(new WalrusTopic("orders"));
        Instance app = await shop.StartHandlingAsync(outbox: Shop.PollOften);
        await app.Admin.CreateScheduleAsync("orders");
        app.Faults.BeforeNextDelete(static () => throw new TimeoutException());

        await app.RunAsync(static (db, outbox) =>
        {
            outbox.Add("orders", new ProducerRecord<string>("7", "reminder") { DeliverAt = TimeProvider.System.GetUtcNow().AddDays(1) });
            return db.SaveChangesAsync();
        });

        (await shop.PublishedAsync()).ShouldBeEmpty();
        await shop.Cluster.TestKit.DeliverScheduledAsync("orders");
        (await shop.PublishedAsync()).ShouldBe(["reminder", "reminder"]);
        (await shop.NotesAsync()).ShouldBe(["reminder"]);
    }

    [JsonDerivedType(typeof(Paid), "paid")]
    private abstract record OrderEvent;

    private sealed record Paid(int Amount) : OrderEvent;

    private sealed class GatedSerializer : IRecordSerializer<int>
    {
        public TaskCompletionSource Gate { get; } = new();

        public async ValueTask<ReadOnlyMemory<byte>> SerializeAsync(int value, RecordContext context, CancellationToken cancellationToken)
        {
            await Gate.Task;
            return Encoding.UTF8.GetBytes($"number {value}");
        }

        public ValueTask<int> DeserializeAsync(ReadOnlyMemory<byte> data, RecordContext context, CancellationToken cancellationToken) =>
            throw new NotSupportedException();
    }
}
