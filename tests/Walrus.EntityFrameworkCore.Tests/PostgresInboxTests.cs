using Microsoft.EntityFrameworkCore;
using Npgsql;
using Walrus.EntityFrameworkCore.Tests.Fixtures;

namespace Walrus.EntityFrameworkCore.Tests;

public sealed class PostgresInboxTests(PostgresDatabases databases) : InboxTests(databases), IClassFixture<PostgresDatabases>
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Record_HeldByTwoInstances_RunsAgainOnlyIfTheFirstFails(bool firstCommits)
    {
        await using Shop shop = await CreateShopAsync();
        TaskCompletionSource running = new();
        TaskCompletionSource contested = new();
        int calls = 0;
        shop.Script = async (record, _) =>
        {
            if (Interlocked.Increment(ref calls) == 1)
            {
                running.SetResult();
                await contested.Task;
                Action decide = firstCommits ? record.Accept : record.Release;
                decide();
            }
        };
        Instance first = await shop.StartHandlingAsync(static queue => queue.MaxPrefetch = 0);
        await first.Producer.ProduceAsync("orders", Record("a", "herrings"));
        await running.Task.Soon();

        await shop.StartHandlingAsync();
        await first.Producer.ProduceAsync("orders", Record("a", "herrings"));
        await Wait.UntilAsync(() => shop.QueryAsync(static db =>
            db.Database.SqlQuery<int>($"SELECT pid FROM pg_stat_activity WHERE wait_event = 'transactionid'").AnyAsync()));
        contested.SetResult();

        (await shop.NotesAsync()).ShouldBe(["herrings"]);
        calls.ShouldBe(firstCommits ? 1 : 2);
        shop.Log.Lines.ShouldBeEmpty();
    }

    [Fact]
    public async Task Handler_ThatCatchesAnErrorWhichAbortedItsTransaction_IsRetried()
    {
        await using Shop shop = await CreateShopAsync();
        shop.Script = static async (record, db) =>
        {
            await db.SaveChangesAsync();
            if (record.DeliveryCount == 1)
            {
                await Should.ThrowAsync<PostgresException>(() => db.Database.ExecuteSqlAsync($"SELECT 1 / 0"));
            }
        };
        Instance app = await shop.StartHandlingAsync();

        await app.SaveAsync("7", "herrings");

        (await shop.NotesAsync()).ShouldBe(["herrings"]);
    }
}
