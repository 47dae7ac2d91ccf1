using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Broker;
using Walrus.Client;
using Walrus.EntityFrameworkCore.Tests.Fixtures;

namespace Walrus.EntityFrameworkCore.Tests;

/// <summary>The ways in which applications build their contexts, and publish domain events from them.</summary>
public sealed class ContextShapeTests(SqliteDatabases databases) : IClassFixture<SqliteDatabases>, IDisposable
{
    private readonly Action<DbContextOptionsBuilder> _database = databases.Next();
    private readonly WarningLog _log = new();

    public void Dispose() => _log.Dispose();

    [Fact]
    public Task Outbox_InTheContextsConstructor_PublishesItsEvents() =>
        SaveAndHandleAsync<PublishingContext>(services => services.AddDbContext<PublishingContext>(_database));

    [Fact]
    public Task Outbox_InAScopedInterceptor_PublishesItsEvents() => SaveAndHandleAsync<OrderContext>(services => services
        .AddScoped<Publisher>()
        .AddDbContext<OrderContext>((scope, options) => _database(options.AddInterceptors(scope.GetRequiredService<Publisher>()))));

    [Fact]
    public Task Outbox_InAModelWithProxies_PublishesItsEvents() => SaveAndHandleAsync<PublishingContext>(
        services => services.AddDbContext<PublishingContext>(one => _database(one.UseChangeTrackingProxies().UseLazyLoadingProxies())),
        hasProxies: true);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Context_OfAFactoryThatEndsWithAnUnsavedRecord_LogsIt(bool isPooled)
    {
        using IHost host = Build(SetupTests.UnusedAddress, walrus => _ = isPooled
            ? walrus.AddOutbox<ShopContext>().Services.AddPooledDbContextFactory<ShopContext>(_database)
            : walrus.AddOutbox<ShopContext>().Services.AddDbContextFactory<ShopContext>(_database));
        IDbContextFactory<ShopContext> contexts = host.Services.GetRequiredService<IDbContextFactory<ShopContext>>();

        await using (ShopContext db = await contexts.CreateDbContextAsync())
        {
            db.GetOutbox().Add("forgotten", "7", "herrings");
        }

        await using (ShopContext db = await contexts.CreateDbContextAsync())
        {
            await db.Database.EnsureCreatedAsync();
            db.GetOutbox().Add("orders", "7", "herrings");
            await db.SaveChangesAsync();
        }

        _log.Lines.ShouldHaveSingleItem().ShouldMention("unsaved record", "forgotten", "ShopContext");
    }

    private static void Publish(DbContext db, IOutbox outbox)
    {
        foreach (Order order in db.ChangeTracker.Entries<Order>().Select(static entry => entry.Entity).ToList())
        {
            outbox.Add("orders", "7", order.Item);
        }
    }

    private IHost Build(string connectionString, Action<WalrusBuilder> configure)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.ConfigureContainer(new DefaultServiceProviderFactory(new() { ValidateScopes = true, ValidateOnBuild = true }));
        builder.Logging.AddProvider(_log).SetMinimumLevel(LogLevel.Warning);
        configure(builder.Services.AddWalrus(connectionString));
        return builder.Build();
    }

    private async Task SaveAndHandleAsync<TContext>(Action<IServiceCollection> register, bool hasProxies = false)
        where TContext : DbContext
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync();
        using IHost host = Build(broker.ConnectionString, walrus => register(walrus
            .AddOutbox<TContext>()
            .AddQueueHandler<string, Invoicing>("orders", "billing", static queue => queue.UseInbox<TContext>())
            .Services));
        await using AsyncServiceScope request = host.Services.CreateAsyncScope();
        TContext db = await Task.Run(request.ServiceProvider.GetRequiredService<TContext>).Soon();
        await db.Database.EnsureCreatedAsync();
        await host.StartAsync();

        db.Add(hasProxies ? db.CreateProxy<Order>() : new Order());
        await db.SaveChangesAsync();

        await broker.TestKit.WaitForRecordsAsync("invoices", timeout: Wait.Timeout);
        await host.StopAsync();
        _log.Lines.ShouldBeEmpty();
    }

    public class Order
    {
        public virtual int Id { get; set; }

        public virtual string Item { get; set; } = "herrings";
    }

    private class OrderContext(DbContextOptions options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddWalrusTables().Entity<Order>();
    }

    private sealed class PublishingContext(DbContextOptions<PublishingContext> options, IOutbox outbox) : OrderContext(options)
    {
        public override Task<int> SaveChangesAsync(CancellationToken cancellationToken = default)
        {
            Publish(this, outbox);
            return base.SaveChangesAsync(cancellationToken);
        }
    }

    private sealed class Publisher(IOutbox outbox) : SaveChangesInterceptor
    {
        public override ValueTask<InterceptionResult<int>> SavingChangesAsync(
            DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default)
        {
            Publish(eventData.Context!, outbox);
            return new(result);
        }
    }

    private sealed class Invoicing(IOutbox outbox) : IRecordHandler<string>
    {
        public Task HandleAsync(QueueRecord<string> record, CancellationToken cancellationToken) =>
            outbox.AddAsync("invoices", record.Key, record.Value, cancellationToken);
    }
}
