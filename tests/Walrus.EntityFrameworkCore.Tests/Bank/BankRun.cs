using Microsoft.EntityFrameworkCore;
using Npgsql;
using Walrus.Broker;
using Walrus.Testing;
using Walrus.Testing.Processes;

namespace Walrus.EntityFrameworkCore.Tests.Bank;

/// <summary>Two instances of the bank as processes, with PostgreSQL and three nodes. Each fault ends when the bank has advanced.</summary>
internal sealed class BankRun(PostgresServer postgres, WalrusCluster cluster, bool usesInbox) : IAsyncDisposable
{
    private readonly TempDirectory _home = new();
    private readonly List<ChildProcess> _instances = [];

    private string Database => postgres.ConnectionStringOf("bank");

    public static Task<WalrusCluster> StartClusterAsync() =>
        WalrusCluster.StartAsync(new WalrusBrokerOptions { Topics = [new("debits", Partitions: 3), new("credits", Partitions: 3)] });

    public async Task StartAsync()
    {
        await using BankContext db = Open();
        await db.Database.EnsureCreatedAsync();
        db.Accounts.AddRange(Enumerable.Range(1, BankContext.AccountCount).Select(static id => new Account { Id = id }));
        await db.SaveChangesAsync();
        _instances.AddRange(StartInstance(), StartInstance());
        await AdvanceAsync();
    }

    public async Task KillInstanceAsync(int index)
    {
        await _instances[index].DisposeAsync();
        _instances[index] = StartInstance();
        await AdvanceAsync();
    }

    /// <summary>One instance orders at most 25 transfers a second, so the pause outlasts the lease and the records' locks.</summary>
    public async Task PauseInstanceAsync(int index)
    {
        _instances[index].Send(Signal.Stop);
        await AdvanceAsync(transfers: 50);
        _instances[index].Send(Signal.Continue);
        await AdvanceAsync();
    }

    public async Task RestartNodeAsync(int partition)
    {
        int node = await cluster.LeaderOfAsync("debits", partition);
        cluster.Kill(node);
        await AdvanceAsync();
        await cluster.RestartAsync(node);
        await cluster.WaitForCopiesAsync();
    }

    /// <summary>Crashes the database while a relay waits to delete records that the broker has, so that they are published again.</summary>
    public async Task CrashDatabaseAsync()
    {
        await using (NpgsqlConnection blocker = new($"{Database};Pooling=false"))
        {
            await blocker.OpenAsync();
            await using NpgsqlCommand begin = new("BEGIN", blocker);
            await begin.ExecuteNonQueryAsync();
            await using NpgsqlCommand hold = new("SELECT 1 FROM walrus.walrus_outbox FOR KEY SHARE SKIP LOCKED", blocker);
            await Wait.UntilAsync(async () =>
            {
                await hold.ExecuteNonQueryAsync();
                await using BankContext db = Open();
                return await db.Database.SqlQuery<int>(
                    $"SELECT pid FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND query LIKE 'DELETE%walrus_outbox%'").AnyAsync();
            });
            await postgres.CrashAndRestartAsync();
        }

        await AdvanceAsync();
    }

    /// <summary>Stops the orders, lets the bank finish, and returns the audit's findings.</summary>
    public async Task<List<string>> FinishAsync()
    {
        await File.WriteAllTextAsync(_home.File(Program.StopFile), "");
        await Task.WhenAll(_instances.Select(static instance => instance.Output.FindAsync(static line => line == Program.StoppedLine)));
        await using BankContext db = Open();
        foreach (string topic in new[] { "debits", "credits" })
        {
            await UntilAsync(async () => !await db.Set<OutboxRecord>().AnyAsync(), "the outbox is empty");
            await cluster.TestKit.WaitForGroupAsync("tellers", topic, Wait.Timeout);
        }

        return await BankAudit.FindProblemsAsync(db);
    }

    public BankContext Open() => new(new DbContextOptionsBuilder<BankContext>().UseNpgsql($"{Database};Pooling=false").Options);

    public async ValueTask DisposeAsync()
    {
        foreach (ChildProcess instance in _instances)
        {
            await instance.DisposeAsync();
        }

        _home.Dispose();
    }

    private ChildProcess StartInstance()
    {
        // As the manual advises, the server ends the transactions of a paused instance.
        string database = $"{Database};Options=-c idle_in_transaction_session_timeout=2000";
        string[] arguments = [typeof(Program).Assembly.Location, Program.Command, cluster.ConnectionString, database, $"{usesInbox}"];
        return ChildProcess.Start("dotnet", arguments, _home.Path);
    }

    /// <summary>Waits until this many further transfers are ordered, and as many credits are booked.</summary>
    private async Task AdvanceAsync(int transfers = 20)
    {
        await using BankContext db = Open();
        await db.Database.OpenConnectionAsync();
        int ordered = await db.Transfers.CountAsync();
        int credited = await CountCreditsAsync();
        await UntilAsync(async () => await db.Transfers.CountAsync() >= ordered + transfers, "transfers are ordered");
        await UntilAsync(async () => await CountCreditsAsync() >= credited + transfers, "transfers are credited");

        Task<int> CountCreditsAsync() => db.Bookings.CountAsync(booking => booking.IsCredit);
    }

    private Task UntilAsync(Func<Task<bool>> condition, string description) => Wait.UntilAsync(
        condition, description, () => string.Join('\n', _instances.Select(static one => $"{one.Output.Text}\n{one.Errors.Text}")));
}
