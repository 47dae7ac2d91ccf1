using System.Text;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Walrus.Broker;
using Walrus.Client;
using Walrus.EntityFrameworkCore.Tests.Fixtures;
using Walrus.Protocol;

namespace Walrus.EntityFrameworkCore.Tests;

public sealed class SqliteInboxTests(SqliteDatabases databases) : InboxTests(databases), IClassFixture<SqliteDatabases>
{
    /// <summary>A second writer gives up after 1 s here. All handlers together need much longer.</summary>
    [Fact]
    public async Task Records_ThatWaitForTheOnlyWriter_UseNoAttempt()
    {
        await using Shop shop = await CreateShopAsync();
        Instance app = await shop.StartAsync(configure: static walrus => walrus
            .AddQueueHandler<string, Shop.Handler>("orders", "billing", Configure)
            .AddQueueHandler<string, Shop.Handler>("orders", "shipping", Configure)
            .Services.ConfigureDbContext<ShopContext>(options => options.UseSqlite(sqlite => sqlite.CommandTimeout(1))));
        int lastAttempt = 0;
        shop.Script = (record, _) =>
        {
            lastAttempt = Math.Max(lastAttempt, record.DeliveryCount);
            return Task.Delay(TimeSpan.FromMilliseconds(400), TimeProvider.System);
        };

        await app.Producer.ProduceBatchAsync("orders", Enumerable.Range(0, 5).Select(static number => Record($"{number}", "herrings")));

        await shop.NotesAsync("billing");
        (await shop.NotesAsync("shipping")).Count.ShouldBe(10);
        lastAttempt.ShouldBe(1);

        static void Configure(QueueOptions queue) => queue.UseInbox<ShopContext>().Concurrency = 8;
    }
}

public abstract class InboxTests(IDatabases databases)
{
    private protected static ProducerRecord<string> Record(string id, string value) =>
        new("7", value) { Headers = { [OutboxRecord.IdHeader] = id } };

    private protected Task<Shop> CreateShopAsync() => Shop.CreateAsync(databases, new WalrusTopic("orders"));

    [Theory]
    [InlineData("throws")]
    [InlineData("releases")]
    [InlineData("accepts and throws")]
    [InlineData("accepts, but the commit fails")]
    [InlineData("rolls back")]
    [InlineData("commits")]
    public async Task Attempt_ThatFailsAfterASave_LeavesNothingAndIsRetried(string failure)
    {
        await using Shop shop = await CreateShopAsync();
        Instance app = await shop.StartHandlingAsync();
        shop.Script = async (record, db) =>
        {
            db.GetOutbox().Add("invoices", "7", $"attempt {record.DeliveryCount}");
            await db.SaveChangesAsync();
            if (record.DeliveryCount == 1)
            {
                await FailAsync(failure, record, db, app.Faults);
            }
        };

        await app.Producer.ProduceAsync("orders", Record("a", "herrings"));

        (await shop.NotesAsync()).ShouldBe(["herrings"]);
        (await shop.PublishedAsync("invoices")).ShouldBe(["attempt 2"]);
    }

    [Fact]
    public async Task RecordWithoutAnId_RedeliveredAfterACommitWithALostResponse_RunsOnceUnlikeAnEqualRecord()
    {
        await using Shop shop = await CreateShopAsync();
        Instance app = await shop.StartHandlingAsync();
        app.Faults.LoseNextCommitResponse();

        await app.Producer.ProduceBatchAsync("orders", [new ProducerRecord<string>("7", "herrings"), new("7", "herrings")]);

        (await shop.NotesAsync()).ShouldBe(["herrings", "herrings"]);
        await shop.Log.UntilAsync("The response was lost");
    }

    [Fact]
    public async Task Records_WithTheSameIdOrScheduleOrigin_AreSkippedUnlessTheirContentDiffers()
    {
        await using Shop shop = await CreateShopAsync();
        Instance app = await shop.StartHandlingAsync();
        ProducerRecord<string> scheduled = new("7", "scheduled") { Headers = { ["walrus-scheduled-from"] = "1/0/17" } };

        await app.Producer.ProduceBatchAsync(
            "orders", [Record("a", "one"), Record("a", "one"), Record("b", "one"), Record("a", "copied headers"), scheduled, scheduled]);

        (await shop.NotesAsync()).ShouldBe(["one", "one", "copied headers", "scheduled"]);
        shop.Log.Lines.ShouldBeEmpty();
    }

    /// <summary>Stored IDs must still match after an upgrade.</summary>
    [Fact]
    public async Task Id_OfARecord_IsTheReleasedHash()
    {
        await using Shop shop = await CreateShopAsync();
        Instance app = await shop.StartHandlingAsync();

        await app.Producer.ProduceAsync("orders", Record("a", "one"));

        await shop.NotesAsync();
        (await shop.QueryAsync(static db => db.Set<InboxRecord>().SingleAsync())).Id
            .ShouldBe(new Guid("981795f1-03f9-719b-a4c4-426e8f8b2af4"));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("edited")]
    public async Task DeadLetter_ThatIsRetried_Runs(string? edit)
    {
        await using Shop shop = await CreateShopAsync();
        Instance app = await shop.StartHandlingAsync();
        shop.Script = static (record, db) =>
        {
            record.Reject("not yet");
            return db.SaveChangesAsync();
        };
        await app.SaveAsync("7", "herrings");
        (await shop.NotesAsync()).ShouldBeEmpty();
        await shop.Cluster.TestKit.WaitForRecordsAsync("billing.dead", timeout: Wait.Timeout);

        shop.Script = static (_, _) => Task.CompletedTask;
        RetryDeadLettersRequest retry = new("orders", "billing");
        if (edit is not null)
        {
            retry = retry with { Filter = new() { Letters = [new(0, 0)] }, Value = Encoding.UTF8.GetBytes(edit) };
        }

        await app.Admin.RetryDeadLettersAsync(retry);

        (await shop.NotesAsync()).ShouldBe([edit ?? "herrings"]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Repeat_OfADeadLetter_IsSkippedWhileEachRetryRuns(bool rejects)
    {
        await using Shop shop = await CreateShopAsync();
        Instance app = await shop.StartHandlingAsync(static queue =>
        {
            queue.OrderByKey = true;
            queue.DeliveryLimit = 2;
        });
        shop.Script = (record, db) =>
        {
            Action fail = rejects ? () => record.Reject("not yet") : record.Release;
            fail();
            return db.SaveChangesAsync();
        };
        await app.Producer.ProduceBatchAsync("orders", [Record("a", "herrings"), Record("a", "herrings")]);
        (await shop.NotesAsync()).ShouldBeEmpty();
        (await shop.ReadAsync<string>("billing.dead")).Count.ShouldBe(1);
        await shop.Log.UntilAsync("repeats the failed record at 0:0");

        await app.Admin.RetryDeadLettersAsync("orders", "billing");
        (await shop.NotesAsync()).ShouldBeEmpty();
        (await shop.ReadAsync<string>("billing.dead")).Count.ShouldBe(2);

        shop.Script = static (_, _) => Task.CompletedTask;
        await app.Producer.ProduceAsync("orders", Record("a", "herrings"));
        (await shop.NotesAsync()).ShouldBeEmpty();
        await app.Admin.RetryDeadLettersAsync("orders", "billing");
        (await shop.NotesAsync()).ShouldBe(["herrings"]);
    }

    /// <summary>Compaction or retention could delete the failed copy before its retry.</summary>
    [Fact]
    public async Task Repeat_WhileTheFailedCopyAwaitsItsRetry_Runs()
    {
        await using Shop shop = await CreateShopAsync();
        Instance app = await shop.StartHandlingAsync();
        shop.Script = static (record, _) =>
        {
            if (record.Offset == 0)
            {
                record.Release(TimeSpan.FromHours(1));
            }

            return Task.CompletedTask;
        };
        await app.Producer.ProduceAsync("orders", Record("a", "herrings"));
        await Wait.UntilAsync(() => shop.QueryAsync(static db => db.Set<InboxRecord>().AnyAsync(row => row.FailedCopy != null)));

        await app.Producer.ProduceAsync("orders", Record("a", "herrings"));

        await Wait.UntilAsync(() => shop.QueryAsync(static db => db.Notes.AnyAsync()));
        (await shop.QueryAsync(static db => db.Set<InboxRecord>().SingleAsync())).FailedCopy.ShouldBeNull();
    }

    /// <summary>MirrorMaker changes offsets. The stored position then names another record, or none.</summary>
    [Theory]
    [InlineData("0:1")]
    [InlineData("0:1000")]
    [InlineData("5:0")]
    public async Task Record_ThatFailedAtAnotherPositionBeforeAMove_Runs(string position)
    {
        await using Shop shop = await CreateShopAsync();
        Instance app = await shop.StartHandlingAsync(static queue => queue.OrderByKey = true);
        shop.Script = static (record, db) =>
        {
            record.Reject("not yet");
            return db.SaveChangesAsync();
        };
        await app.Producer.ProduceAsync("orders", Record("a", "herrings"));
        (await shop.NotesAsync()).ShouldBeEmpty();
        await shop.QueryAsync(db => db.Set<InboxRecord>().ExecuteUpdateAsync(set => set.SetProperty(row => row.FailedCopy, position)));

        shop.Script = static (_, _) => Task.CompletedTask;
        await app.Producer.ProduceBatchAsync("orders", [Record("b", "sprats"), Record("a", "herrings"), Record("a", "herrings")]);

        (await shop.NotesAsync()).ShouldBe(["sprats", "herrings"]);
    }

    [Fact]
    public async Task Handler_ThatAddsToTheOutboxOfAnotherContext_FailsAndSaysWhy()
    {
        await using Shop shop = await CreateShopAsync();
        Instance app = await shop.StartAsync(configure: walrus => walrus
            .AddQueueHandler<string, Forwarder>("orders", "billing", static queue => queue.UseInbox<OtherContext>())
            .Services.AddDbContext<OtherContext>(shop.Database));

        await app.Producer.ProduceAsync("orders", Record("a", "herrings"));

        await shop.Log.UntilAsync("the inbox saves only OtherContext");
        (await shop.QueryAsync(static db => db.Set<InboxRecord>().AnyAsync(row => row.FailedCopy == null))).ShouldBeFalse();
    }

    [Fact]
    public async Task Groups_OnOneTable_EachRunARecordAndKeepItsIdForTheirOwnRetention()
    {
        await using Shop shop = await CreateShopAsync();
        Instance app = await shop.StartHandlingAsync();
        await shop.StartAsync(configure: static walrus => walrus.AddQueueHandler<string, Shop.Handler>(
            "orders", "shipping", static queue => queue.UseInbox<ShopContext>(TimeSpan.FromSeconds(1))));

        await app.SaveAsync("7", "herrings");

        await shop.NotesAsync("billing");
        (await shop.NotesAsync("shipping")).ShouldBe(["herrings", "herrings"]);
        await Wait.UntilAsync(async () => await shop.QueryAsync(static db => db.Set<InboxRecord>().CountAsync()) < 2);
        (await shop.QueryAsync(static db => db.Set<InboxRecord>().SingleAsync())).Group.ShouldBe("billing");
        shop.Log.Lines.ShouldBeEmpty();
    }

    [Fact]
    public async Task Queue_BeforeTheMigration_ConsumesNothingAndSaysWhy()
    {
        await using Shop shop = await CreateShopAsync();
        await shop.QueryAsync(static db => db.Database.ExecuteSqlAsync($"ALTER TABLE walrus_inbox RENAME TO later"));
        Instance app = await shop.StartHandlingAsync(static queue => queue.DeliveryLimit = 2);
        await app.SaveAsync("7", "herrings");

        HealthCheckResult health = await app.CheckQueuesAsync();
        health.Status.ShouldBe(HealthStatus.Unhealthy);
        health.Description.ShouldMention("ShopContext", "walrus_inbox");

        await shop.QueryAsync(static db => db.Database.ExecuteSqlAsync($"ALTER TABLE later RENAME TO walrus_inbox"));
        (await shop.NotesAsync()).ShouldBe(["herrings"]);
    }

    private static async Task FailAsync(string failure, QueueRecord<string> record, ShopContext db, DatabaseFaults faults)
    {
        switch (failure)
        {
            case "releases":
                record.Release();
                break;
            case "accepts and throws":
                record.Accept();
                throw new IOException();
            case "accepts, but the commit fails":
                record.Accept();
                faults.FailNextCommit();
                break;
            case "commits":
                await db.Database.CommitTransactionAsync();
                break;
            case "rolls back":
                await db.Database.RollbackTransactionAsync();
                db.Notes.Add(new Note("outside the transaction"));
                break;
            default:
                throw new IOException();
        }
    }

    private sealed class OtherContext(DbContextOptions<OtherContext> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddWalrusTables();
    }

    private sealed class Forwarder(IOutbox outbox) : IRecordHandler<string>
    {
        public Task HandleAsync(QueueRecord<string> record, CancellationToken cancellationToken) =>
            outbox.AddAsync("invoices", record.Key, record.Value, cancellationToken);
    }
}
