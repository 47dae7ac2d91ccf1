using System.Transactions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;
using Walrus.Client;
using Walrus.EntityFrameworkCore.Tests.Fixtures;

namespace Walrus.EntityFrameworkCore.Tests;

/// <summary>Adds what SQLite cannot do: concurrent writers, ambient transactions and a retrying execution strategy.</summary>
public sealed class PostgresOutboxTests(PostgresDatabases databases) : OutboxTests(databases), IClassFixture<PostgresDatabases>
{
    [Fact]
    public async Task Transaction_ThatCommitsAfterALaterOneIsPublished_IsNotSkipped()
    {
        await using Shop shop = await CreateShopAsync();
        Instance app = await shop.StartAsync();
        TaskCompletionSource inserted = new();
        TaskCompletionSource overtaken = new();
        Task slow = app.RunInStrategyAsync(async (db, outbox) =>
        {
            await using IDbContextTransaction transaction = await db.Database.BeginTransactionAsync();
            outbox.Add("orders", "7", "late");
            await db.SaveChangesAsync();
            inserted.SetResult();
            await overtaken.Task;
            await transaction.CommitAsync();
        });
        await inserted.Task.Soon();

        await app.SaveAsync("7", "early");
        (await shop.PublishedAsync()).ShouldBe(["early"]);
        overtaken.SetResult();
        await slow;

        (await shop.PublishedAsync()).ShouldBe(["early", "late"]);
    }

    [Fact]
    public async Task Record_InATransactionScope_IsPublishedOnlyIfItCompletesAndWithoutAPoll()
    {
        await using Shop shop = await CreateShopAsync();
        Instance app = await shop.StartAsync();
        await app.SaveAsync("7", "after the first poll");
        await shop.UntilPublishedAsync();

        foreach (bool completes in new[] { false, true })
        {
            await app.RunInStrategyAsync(async (db, outbox) =>
            {
                using TransactionScope scope = new(TransactionScopeAsyncFlowOption.Enabled);
                outbox.Add("orders", "7", completes ? "completed" : "abandoned");
                await db.SaveChangesAsync();
                if (completes)
                {
                    scope.Complete();
                }
            });
        }

        (await shop.PublishedAsync()).ShouldBe(["after the first poll", "completed"]);
    }

    [Fact]
    public async Task TransactionScope_ThatCompletesWithAnUnsavedRecord_IsAborted()
    {
        await using Shop shop = await CreateShopAsync();
        Instance app = await shop.StartAsync();

        Task saving = app.RunInStrategyAsync(static async (db, _) =>
        {
            using TransactionScope scope = new(TransactionScopeAsyncFlowOption.Enabled);
            db.Notes.Add(new Note("herrings"));
            await db.SaveChangesAsync();
            db.GetOutbox().Add("orders", "7", "herrings");
            scope.Complete();
        });

        (await Should.ThrowAsync<TransactionAbortedException>(saving)).InnerException!.Message.ShouldMention("orders", "SaveChanges");
        (await shop.QueryAsync(static db => db.Notes.AnyAsync())).ShouldBeFalse();
    }

    [Fact]
    public async Task TransactionScope_ThatWritesWithoutSavingAnEarlierRecord_IsAborted()
    {
        await using Shop shop = await CreateShopAsync();
        Instance app = await shop.StartAsync();

        Task deleting = app.RunInStrategyAsync(static async (db, outbox) =>
        {
            db.Notes.Add(new Note("herrings"));
            await db.SaveChangesAsync();
            outbox.Add("orders", "7", "deleted");
            using TransactionScope scope = new(TransactionScopeAsyncFlowOption.Enabled);
            await db.Notes.ExecuteDeleteAsync();
            scope.Complete();
        });

        (await Should.ThrowAsync<TransactionAbortedException>(deleting)).InnerException!.Message.ShouldMention("orders", "SaveChanges");
        (await shop.QueryAsync(static db => db.Notes.AnyAsync())).ShouldBeTrue();
    }

    [Fact]
    public async Task Save_ThatIsRetriedAfterACommitWithALostResponse_IsHandledOnce()
    {
        await using Shop shop = await CreateShopAsync();
        Instance app = await shop.StartAsync();
        app.Faults.LoseNextCommitResponse();

        await app.SaveAsync("7", "first", "second");

        (await shop.PublishedAsync()).ShouldBe(["first", "second", "first", "second"]);
        await shop.StartHandlingAsync(static queue => queue.OrderByKey = true);
        (await shop.NotesAsync()).ShouldBe(["first", "second"]);
    }

    [Fact]
    public async Task Relay_ThatLosesTheRaceForTheLeaseInASerializableDatabase_LogsNothing()
    {
        await using Shop shop = await CreateShopAsync();
        await using ShopContext rival = shop.OpenDatabase();
        await rival.Database.OpenConnectionAsync();
        NpgsqlConnection connection = (NpgsqlConnection)rival.Database.GetDbConnection();
        await RunAsync($"ALTER DATABASE {connection.Database} SET default_transaction_isolation = serializable");
        NpgsqlConnection.ClearPool(connection);
        rival.Add(new WalrusLease { Id = "outbox" });
        await rival.SaveChangesAsync();
        await RunAsync("BEGIN; UPDATE walrus_leases SET \"ExpiresAt\" = 1");
        Instance app = await shop.StartAsync(Shop.PollOften);

        await app.SaveAsync("7", "herrings");
        await Wait.UntilAsync(() => shop.QueryAsync(static db =>
            db.Database.SqlQuery<int>($"SELECT pid FROM pg_stat_activity WHERE wait_event = 'transactionid'").AnyAsync()));
        await RunAsync("COMMIT");

        (await shop.PublishedAsync()).ShouldBe(["herrings"]);
        shop.Log.Lines.ShouldBeEmpty();

        async Task RunAsync(string sql)
        {
            await using NpgsqlCommand command = new(sql, connection);
            await command.ExecuteNonQueryAsync();
        }
    }

    [Fact]
    public async Task Add_WithHiLoKeys_IsRejectedAndTracksNothing()
    {
        ServiceCollection services = [];
        services.AddDbContext<HiLoContext>(Databases.Next()).AddWalrus(SetupTests.UnusedAddress).AddOutbox<HiLoContext>();
        await using ServiceProvider provider = services.BuildServiceProvider();
        HiLoContext db = provider.GetRequiredService<HiLoContext>();
        await db.Database.EnsureCreatedAsync();

        Should.Throw<InvalidOperationException>(() => db.GetOutbox().Add("orders", "7", "herrings")).Message.ShouldMention("HiLo");
        db.ChangeTracker.HasChanges().ShouldBeFalse();
    }

    private sealed class HiLoContext(DbContextOptions<HiLoContext> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) =>
            NpgsqlModelBuilderExtensions.UseHiLo(modelBuilder).AddWalrusTables();
    }
}
