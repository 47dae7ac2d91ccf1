using Microsoft.EntityFrameworkCore;
using Walrus.Broker;
using Walrus.EntityFrameworkCore.Tests.Fixtures;
using Walrus.Testing.Processes;

namespace Walrus.EntityFrameworkCore.Tests.Bank;

public sealed class MoneyTransferTests(ITestOutputHelper output)
{
    [Fact]
    public async Task Transfers_DuringEachFault_TakeEffectOnceAndInOrder() => (await RunAsync(usesInbox: true, rounds: 1)).ShouldBeEmpty();

    [Fact]
    [Trait("Run", "long")]
    public async Task Transfers_DuringManyFaults_TakeEffectOnceAndInOrder() =>
        (await RunAsync(usesInbox: true, rounds: 20)).ShouldBeEmpty();

    [Fact]
    [Trait("Run", "long")]
    public async Task Transfers_DuringEachFaultWithoutTheInbox_FailTheAudit() =>
        (await RunAsync(usesInbox: false, rounds: 1)).ShouldContain(problem => problem.Contains("repeated", StringComparison.Ordinal));

    private async Task<List<string>> RunAsync(bool usesInbox, int rounds)
    {
        PostgresDatabases.SkipIfMissing();
        await using PostgresServer postgres = await PostgresServer.StartAsync();
        await using WalrusCluster cluster = await BankRun.StartClusterAsync();
        await using BankRun bank = new(postgres, cluster, usesInbox);
        await bank.StartAsync();
        for (int round = 0; round < rounds; round++)
        {
            await bank.PauseInstanceAsync(round % 2);
            await bank.CrashDatabaseAsync();
            await bank.KillInstanceAsync(round / 2 % 2);
            await bank.RestartNodeAsync(round % 3);
        }

        List<string> problems = await bank.FinishAsync();
        await using BankContext db = bank.Open();
        output.WriteLine($"{await db.Transfers.CountAsync()} transfers, {problems.Count} problems");
        problems.ForEach(output.WriteLine);
        return problems;
    }
}
