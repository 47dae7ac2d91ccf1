using System.Data;
using Microsoft.EntityFrameworkCore;
using Walrus.Broker;
using Walrus.EntityFrameworkCore.Tests.Fixtures;

namespace Walrus.EntityFrameworkCore.Tests.SqlServer;

/// <summary>The real provider and SqlClient, against a stand-in for the server.</summary>
public sealed class SqlServerTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Handler_ThatCatchesADeadlock_WritesOnlyInItsRetry(bool savesItself)
    {
        int updates = 0;
        await using SqlServerStandIn server = new()
        {
            IsDeadlockVictim = statement => statement.Begins("UPDATE") && statement.Has("[Notes]") && ++updates == 1,
        };
        await using Shop shop = await CreateShopAsync(server);
        Instance app = await shop.StartHandlingAsync();
        shop.Script = async (_, db) =>
        {
            await Record.ExceptionAsync(() => db.Notes.ExecuteUpdateAsync(set => set.SetProperty(note => note.Text, "seen")));
            await (savesItself ? db.SaveChangesAsync() : Task.CompletedTask);
        };

        await app.Producer.ProduceAsync("orders", "7", "herrings");

        await shop.Cluster.TestKit.WaitForGroupAsync("billing", "orders", Wait.Timeout);
        updates.ShouldBe(2);
        server.Statements.Where(static one => one.Begins("INSERT INTO [Notes]")).ShouldHaveSingleItem().IsInTransaction.ShouldBeTrue();
        await shop.Log.UntilAsync("transaction ended during the handler");
    }

    [Fact]
    public async Task Relay_OnAConnectionThatReadsUncommittedRows_ReadsOnlyCommittedOnes()
    {
        await using SqlServerStandIn server = new() { InitialLevel = IsolationLevel.ReadUncommitted };
        await using Shop shop = await CreateShopAsync(server);
        Instance app = await shop.StartAsync();

        await app.SaveAsync("7", "herrings");

        await Wait.UntilAsync(() => server.Statements.Any(IsPageRead));
        server.Statements.Where(static one => one.Begins("SELECT") && one.Has("walrus_outbox"))
            .ShouldAllBe(static one => one.Level == IsolationLevel.ReadCommitted);
    }

    [Fact]
    public async Task Relay_InADatabaseWithoutSnapshots_ReadsNoRecordAndNamesTheFix()
    {
        await using SqlServerStandIn server = new() { HasSnapshots = false };
        await using Shop shop = await CreateShopAsync(server);
        Instance app = await shop.StartAsync();

        await app.SaveAsync("7", "herrings");

        await shop.Log.UntilAsync("SET READ_COMMITTED_SNAPSHOT ON");
        server.Statements.ShouldNotContain(static one => IsPageRead(one));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Save_OfSeveralRecordsOfAKey_CommitsOnlyIfTheyAreNumberedInOrder(bool mergesInOrder)
    {
        await using SqlServerStandIn server = new() { MergesInOrder = mergesInOrder };
        await using Shop shop = await CreateShopAsync(server);
        Instance app = await shop.StartAsync();

        Exception? failure = await Record.ExceptionAsync(() => app.SaveAsync("7", "first", "second", "third"));

        server.Statements.Where(static one => one.Begins("MERGE")).ShouldHaveSingleItem().IsInTransaction.ShouldBeTrue();
        server.Statements.Any(static one => one.Begins("COMMIT")).ShouldBe(mergesInOrder);
        (failure?.ToString().Contains("out of order", StringComparison.Ordinal) ?? false).ShouldBe(!mergesInOrder);
    }

    [Fact]
    public async Task InboxAndRelay_OnAServerThatCountsNoRows_Work()
    {
        await using SqlServerStandIn server = new() { CountsRows = false };
        await using Shop shop = await CreateShopAsync(server);
        Instance app = await shop.StartHandlingAsync();
        shop.Script = static (record, db) => db.GetOutbox().AddAsync("invoices", record.Key, record.Value);

        await app.Producer.ProduceAsync("orders", "7", "herrings");

        await shop.Cluster.TestKit.WaitForGroupAsync("billing", "orders", Wait.Timeout);
        await Wait.UntilAsync(() => server.Statements.Any(IsPageRead));
        server.Statements.Count(static one => one.Begins("INSERT INTO [Notes]")).ShouldBe(1);
        shop.Log.Lines.ShouldBeEmpty();
    }

    private static bool IsPageRead(Statement statement) => statement.Begins("SELECT") && statement.Has("[Headers]");

    private static async Task<Shop> CreateShopAsync(SqlServerStandIn server) =>
        new(await WalrusCluster.StartAsync(new WalrusBrokerOptions { Topics = [new WalrusTopic("orders")] }, nodes: 1), server.Next());
}
