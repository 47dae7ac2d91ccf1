using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Broker;
using Walrus.Client;

namespace Walrus.EntityFrameworkCore.Tests.Fixtures;

/// <summary>A broker, a database, and the instances of an application that uses both through a pooled context.</summary>
internal sealed class Shop(WalrusCluster cluster, Action<DbContextOptionsBuilder> database) : IAsyncDisposable
{
    private readonly List<IHost> _hosts = [];

    public WalrusCluster Cluster => cluster;

    public Action<DbContextOptionsBuilder> Database => database;

    public WarningLog Log { get; } = new();

    /// <summary>What <see cref="Handler"/> does after it has added a note with the record's value.</summary>
    public Func<QueueRecord<string>, ShopContext, Task> Script { get; set; } = static (_, _) => Task.CompletedTask;

    public static Task<Shop> CreateAsync(IDatabases databases, params WalrusTopic[] topics) => CreateAsync(databases, nodes: 1, topics);

    public static async Task<Shop> CreateAsync(IDatabases databases, int nodes, params WalrusTopic[] topics)
    {
        Action<DbContextOptionsBuilder> database = databases.Next();
        Shop shop = new(await WalrusCluster.StartAsync(new WalrusBrokerOptions { Topics = topics }, nodes), database);
        await using ShopContext db = shop.OpenDatabase();
        await db.Database.EnsureCreatedAsync();
        return shop;
    }

    public static void PollOften(OutboxOptions options) => options.PollInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>By default, the instance polls only at its start, so that a commit must wake the relay.</summary>
    public async Task<Instance> StartAsync(Action<OutboxOptions>? outbox = null, Action<WalrusBuilder>? configure = null)
    {
        DatabaseFaults faults = new();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.ConfigureContainer(new DefaultServiceProviderFactory(new() { ValidateScopes = true, ValidateOnBuild = true }));
        builder.Logging.AddProvider(Log).SetMinimumLevel(LogLevel.Warning);
        builder.Services.AddSingleton(this).AddDbContextPool<ShopContext>(options => database(options.AddInterceptors(faults)));
        WalrusBuilder walrus = builder.Services.AddWalrus(cluster.ConnectionString)
            .AddOutbox<ShopContext>(static options => options.PollInterval = TimeSpan.FromHours(1))
            .AddOutbox<ShopContext>(outbox);
        configure?.Invoke(walrus);
        IHost host = builder.Build();
        _hosts.Add(host);
        await host.StartAsync();
        return new Instance(host, faults);
    }

    /// <summary>Starts an instance that also handles <c>orders</c> in the group <c>billing</c>, with an inbox.</summary>
    public Task<Instance> StartHandlingAsync(Action<QueueOptions>? queue = null, Action<OutboxOptions>? outbox = null) =>
        StartAsync(outbox, walrus => walrus.AddQueueHandler<string, Handler>("orders", "billing", options =>
        {
            options.Backoff = TimeSpan.Zero;
            options.UseInbox<ShopContext>();
            queue?.Invoke(options);
        }));

    public ShopContext OpenDatabase()
    {
        DbContextOptionsBuilder<ShopContext> options = new();
        database(options);
        return new ShopContext(options.Options);
    }

    public async Task<T> QueryAsync<T>(Func<ShopContext, Task<T>> query)
    {
        await using ShopContext db = OpenDatabase();
        return await query(db);
    }

    public Task UntilPublishedAsync() => Wait.UntilAsync(() => QueryAsync(static async db => !await db.Set<OutboxRecord>().AnyAsync()));

    /// <summary>Waits until the outbox is empty, and returns all values of a topic.</summary>
    public async Task<List<string>> PublishedAsync(string topic = "orders")
    {
        await UntilPublishedAsync();
        return [.. (await ReadAsync<string>(topic)).Select(static record => record.Value)];
    }

    public async Task<List<TopicRecord<T>>> ReadAsync<T>(string topic)
    {
        await using WalrusConnection walrus = new(cluster.ConnectionString);
        return await walrus.Reader.ReadAsync<T>(topic).ToListAsync();
    }

    /// <summary>Waits until a group has finished all records, and returns the notes that handlers have committed.</summary>
    public async Task<List<string>> NotesAsync(string group = "billing")
    {
        await UntilPublishedAsync();
        await cluster.TestKit.WaitForGroupAsync(group, "orders", Wait.Timeout);
        return await QueryAsync(static db => db.Notes.OrderBy(note => note.Id).Select(note => note.Text).ToListAsync());
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_hosts.Select(static host => host.StopAsync()));
        _hosts.ForEach(static host => host.Dispose());
        await cluster.DisposeAsync();
    }

    internal sealed class Handler(Shop shop, ShopContext db) : IRecordHandler<string>
    {
        public Task HandleAsync(QueueRecord<string> record, CancellationToken cancellationToken)
        {
            db.Notes.Add(new Note(record.Value));
            return shop.Script(record, db);
        }
    }
}
