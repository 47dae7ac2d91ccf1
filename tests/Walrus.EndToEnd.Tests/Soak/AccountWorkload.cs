using System.Collections.Concurrent;
using System.Text.Json.Serialization;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Walrus.Client;
using Walrus.EntityFrameworkCore;
using Walrus.Protocol;

namespace Walrus.EndToEnd.Tests.Soak;

/// <summary>
/// Two types of event go through an outbox, an ordered queue and an inbox. Some become dead letters, which are retried one at a time.
/// </summary>
internal sealed class AccountWorkload(Site site, SoakLog log) : ISoakWorkload
{
    private const string Group = "bookkeepers";
    private const int EventsPerSecond = 10;
    private const int Accounts = 21;

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    /// <summary>The events whose handlers have run. An attempt that did not commit counts too.</summary>
    private readonly ConcurrentDictionary<int, bool> _delivered = [];
    private int _saved;
    private long _retried;

    public string Topic => "accounts";

    public long Progress => _delivered.Count;

    public Task CreateAsync() => site.CreateTopicAsync(Topic);

    public async Task RunAsync(CancellationToken stop)
    {
        using IHost host = BuildHost();
        await QueryAsync(host, static db => db.Database.EnsureCreatedAsync(CancellationToken.None));
        await host.StartAsync(CancellationToken.None);
        WalrusClient admin = host.Services.GetRequiredService<WalrusClient>();

        await Task.WhenAll(
            Pace.RepeatAsync(Second, () => QueryAsync(host, SaveEventsAsync), stop),
            Pace.RepeatAsync(Second, () => RetryOneLetterAsync(admin), stop));
        await DrainAsync(host, admin);
        await host.StopAsync(CancellationToken.None);

        List<Posting> postings =
            await QueryAsync(host, static db => db.Postings.OrderBy(row => row.Id).ToListAsync(CancellationToken.None));
        CheckPostings(postings);
        log.Note($"{Topic} has {postings.Count} postings, and {_retried} retried dead letters");
    }

    /// <summary>The relay may repeat a record. A reader sees no retried job.</summary>
    public Func<Site, Task> Checkpoint()
    {
        int[] delivered = [.. _delivered.Keys];
        return async target =>
        {
            await using WalrusConnection walrus = target.ConnectAsGroupMember();
            List<TopicRecord<AccountEvent>> records = await walrus.Reader.ReadAsync<AccountEvent>(Topic).ToListAsync();
            List<int> numbers = records.ConvertAll(static record => record.Value.Number);
            RecordAudit.None(Topic, "retried", records.Where(static record => record.Headers[RetriedRecords.OnlyGroupHeader] is not null));
            RecordAudit.None(Topic, "lost", delivered.Except(numbers));
            RecordAudit.InOrder(Topic, numbers.Distinct().Select(static number => (number % Accounts, (long)number)));
        };
    }

    private static bool IsRejectedOnce(int number) => number % 50 == 49;

    private static bool IsDeposit(int number) => number % 2 == 0;

    private static async Task<T> QueryAsync<T>(IHost host, Func<Books, Task<T>> query)
    {
        await using AsyncServiceScope scope = host.Services.CreateAsyncScope();
        return await query(scope.ServiceProvider.GetRequiredService<Books>());
    }

    private IHost BuildHost()
    {
        string database = $"Data Source={Path.Combine(site.Folder, "books.db")}";
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(this).AddDbContext<Books>(options => options.UseSqlite(database));
        builder.Services.AddWalrus(site.Servers, options => options.Security = site.GroupMember)
            .AddOutbox<Books>()
            .AddQueueHandler<Deposited, Bookkeeper>(Topic, Group, static queue =>
            {
                queue.OrderByKey = true;
                queue.UseInbox<Books>();
            })
            .AddQueueHandler<Withdrawn, Bookkeeper>(Topic, Group);
        return builder.Build();
    }

    private async Task<int> SaveEventsAsync(Books db)
    {
        foreach (int number in Enumerable.Range(_saved, EventsPerSecond))
        {
            AccountEvent change = IsDeposit(number) ? new Deposited(number) : new Withdrawn(number);
            db.GetOutbox().Add(Topic, $"{number % Accounts}", change);
        }

        int rows = await db.SaveChangesAsync();
        _saved += EventsPerSecond;
        return rows;
    }

    /// <summary>Waits until every event has a posting. A backlog may take long, but it must keep shrinking.</summary>
    private async Task DrainAsync(IHost host, WalrusClient admin)
    {
        int posted = await CountAsync();
        log.Note($"{Topic} has {posted} postings for {_saved} events at the end of the load");
        while (posted < _saved)
        {
            await Wait.UntilAsync(HasAdvancedAsync, $"{Topic} has another posting", () => $"It has {posted} for {_saved} events.");
            posted = await CountAsync();
        }

        Task<int> CountAsync() => QueryAsync(host, static db => db.Postings.CountAsync(CancellationToken.None));

        async Task<bool> HasAdvancedAsync()
        {
            await RetryOneLetterAsync(admin);
            return await CountAsync() > posted;
        }
    }

    private async Task RetryOneLetterAsync(WalrusClient admin)
    {
        try
        {
            DeadLetterListDocument open = await admin.ListDeadLettersAsync(new(Topic, Group, Limit: 1));
            foreach (DeadLetterDocument letter in open.Letters)
            {
                RetryDeadLettersRequest retry = new(Topic, Group) { Filter = new() { Letters = [letter.Id] } };
                _retried += (await admin.RetryDeadLettersAsync(retry)).Republished;
            }
        }
        catch (WalrusException failure)
        {
            log.Note($"A retry of {Group}'s dead letters failed: {failure.Message}"); // The letter stays open for the next one.
        }
    }

    /// <summary>Each event has one posting, by the handler of its type. Only a retried letter may be out of its account's order.</summary>
    private void CheckPostings(List<Posting> postings)
    {
        RecordAudit.Check(Topic, postings.ConvertAll(static row => (row.Number, (long)row.Number)), _saved);
        RecordAudit.None(Topic, "mistyped", postings.Where(static row => row.IsDeposit != IsDeposit(row.Number)));
        IEnumerable<Posting> ordered = postings.Where(static row => !IsRejectedOnce(row.Number));
        RecordAudit.InOrder(Topic, ordered.Select(static row => (row.Number % Accounts, (long)row.Number)));
        _retried.ShouldBePositive();
    }

    [JsonDerivedType(typeof(Deposited), "deposited")]
    [JsonDerivedType(typeof(Withdrawn), "withdrawn")]
    internal abstract record AccountEvent(int Number);

    internal sealed record Deposited(int Number) : AccountEvent(Number);

    internal sealed record Withdrawn(int Number) : AccountEvent(Number);

    internal sealed record Posting(int Number, bool IsDeposit)
    {
        public int Id { get; init; }
    }

    internal sealed class Books(DbContextOptions<Books> options) : DbContext(options)
    {
        public DbSet<Posting> Postings => Set<Posting>();

        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddWalrusTables();
    }

    internal sealed class Bookkeeper(AccountWorkload workload, Books db) : IRecordHandler<Deposited>, IRecordHandler<Withdrawn>
    {
        public Task HandleAsync(QueueRecord<Deposited> record, CancellationToken cancellationToken) => PostAsync(record, isDeposit: true);

        public Task HandleAsync(QueueRecord<Withdrawn> record, CancellationToken cancellationToken) => PostAsync(record, isDeposit: false);

        private Task PostAsync<T>(QueueRecord<T> record, bool isDeposit)
            where T : AccountEvent
        {
            int number = record.Value.Number;
            bool isFirstDelivery = workload._delivered.TryAdd(number, true);
            db.Postings.Add(new Posting(number, isDeposit));
            if (IsRejectedOnce(number) && isFirstDelivery)
            {
                record.Reject("The first delivery is rejected.");
            }

            return Task.CompletedTask;
        }
    }
}
