using System.Security.Cryptography;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Client;
using Xunit.Runner.InProc.SystemConsole;

namespace Walrus.EntityFrameworkCore.Tests.Bank;

/// <summary>An instance of a bank. It orders transfers until its directory has <see cref="StopFile"/>, and books them.</summary>
internal static class Program
{
    public const string Command = "bank";
    public const string StopFile = "stop";
    public const string StoppedLine = "No more transfers";

    public static async Task<int> Main(string[] arguments)
    {
        if (arguments is not [Command, string walrus, string database, string inbox])
        {
            return await ConsoleRunner.Run(arguments);
        }

        await RunAsync(walrus, database, inbox);
        return 0;
    }

    private static async Task RunAsync(string walrus, string database, string inbox)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddSimpleConsole(static console => console.SingleLine = true)
            .SetMinimumLevel(LogLevel.Warning)
            .AddFilter("Microsoft.EntityFrameworkCore", LogLevel.None);
        builder.Services.AddDbContextPool<BankContext>(options => options.UseNpgsql(database, npgsql => npgsql.EnableRetryOnFailure()));
        builder.Services.AddWalrus(walrus)
            .AddOutbox<BankContext>(static outbox =>
            {
                outbox.PollInterval = TimeSpan.FromMilliseconds(200);
                outbox.LeaseDuration = TimeSpan.FromSeconds(1);
            })
            .AddQueueHandler<Transfer, Teller>("debits", "tellers", Configure)
            .AddQueueHandler<Transfer, Teller>("credits", "tellers", Configure);
        using IHost host = builder.Build();
        await host.StartAsync();

        using PeriodicTimer pace = new(TimeSpan.FromMilliseconds(40));
        while (!File.Exists(StopFile))
        {
            try
            {
                await OrderAsync(host.Services);
            }
            catch (Exception failure)
            {
                Console.WriteLine($"An order has failed, or has an unknown outcome: {failure.Message}");
            }

            await pace.WaitForNextTickAsync();
        }

        Console.WriteLine(StoppedLine);
        await host.WaitForShutdownAsync();

        void Configure(QueueOptions queue)
        {
            queue.OrderByKey = true;
            queue.Concurrency = 4;
            queue.LockDuration = TimeSpan.FromSeconds(1);
            queue.DeliveryLimit = 1_000;
            queue.Backoff = TimeSpan.FromMilliseconds(50);
            queue.MaxBackoff = TimeSpan.FromMilliseconds(500);
            if (bool.Parse(inbox))
            {
                queue.UseInbox<BankContext>();
            }
        }
    }

    private static async Task OrderAsync(IServiceProvider services)
    {
        await using AsyncServiceScope scope = services.CreateAsyncScope();
        BankContext db = scope.ServiceProvider.GetRequiredService<BankContext>();
        int from = RandomNumberGenerator.GetInt32(BankContext.AccountCount) + 1;
        int to = RandomNumberGenerator.GetInt32(BankContext.AccountCount) + 1;
        await db.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            db.ChangeTracker.Clear();
            await using IDbContextTransaction transaction = await db.Database.BeginTransactionAsync();
            IQueryable<Account> account = db.Accounts.Where(one => one.Id == from);
            await account.ExecuteUpdateAsync(set => set.SetProperty(one => one.Ordered, one => one.Ordered + 1));
            int number = await account.Select(one => one.Ordered).SingleAsync();
            Transfer transfer = new(Guid.NewGuid(), from, number, to, RandomNumberGenerator.GetInt32(1, 100));
            db.Transfers.Add(transfer);
            db.GetOutbox().Add("debits", $"{from}", transfer);
            await db.SaveChangesAsync();

            // Some orders roll back, and must have no effect.
            await (transfer.Amount % 10 == 0 ? transaction.RollbackAsync() : transaction.CommitAsync());
        });
    }

    private sealed class Teller(BankContext db, IOutbox outbox) : IRecordHandler<Transfer>
    {
        public async Task HandleAsync(QueueRecord<Transfer> record, CancellationToken cancellationToken)
        {
            Transfer transfer = record.Value;
            bool isCredit = record.Topic == "credits";
            int account = isCredit ? transfer.To : transfer.From;
            int change = isCredit ? transfer.Amount : -transfer.Amount;
            await db.Accounts.Where(one => one.Id == account)
                .ExecuteUpdateAsync(set => set.SetProperty(one => one.Balance, one => one.Balance + change), cancellationToken);
            db.Bookings.Add(new Booking(transfer.Id, isCredit));
            if (!isCredit)
            {
                outbox.Add("credits", $"{transfer.To}", transfer);
            }

            await db.SaveChangesAsync(cancellationToken);
        }
    }
}
