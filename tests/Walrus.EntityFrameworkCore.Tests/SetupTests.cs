using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata.Builders;
using Microsoft.EntityFrameworkCore.Metadata.Conventions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Walrus.Client;
using Walrus.EntityFrameworkCore.Tests.Fixtures;

namespace Walrus.EntityFrameworkCore.Tests;

/// <summary>Registrations of the outbox and the inbox. No test here reaches a broker.</summary>
public sealed class SetupTests
{
    internal const string UnusedAddress = "127.0.0.1:1";

    [Theory]
    [InlineData(ServiceLifetime.Transient)]
    [InlineData(ServiceLifetime.Singleton)]
    public async Task Host_WithAContextThatIsNotScoped_DoesNotStart(ServiceLifetime lifetime)
    {
        using IHost host = Build(walrus => walrus.AddOutbox<ShopContext>().Services.AddDbContext<ShopContext>(UseSqlite, lifetime));

        (await Should.ThrowAsync<InvalidOperationException>(() => host.StartAsync())).Message.ShouldMention("ShopContext", "scoped");
    }

    [Fact]
    public async Task Host_WithAModelWithoutTheTables_DoesNotStart()
    {
        using IHost host = Build(static walrus => walrus.AddOutbox<EmptyContext>().Services.AddDbContext<EmptyContext>(UseSqlite));

        (await Should.ThrowAsync<InvalidOperationException>(() => host.StartAsync())).Message.ShouldMention("AddWalrusTables");
    }

    [Fact]
    public async Task Host_WithAnInvalidOption_DoesNotStart()
    {
        using IHost host = Build(static walrus =>
            walrus.AddOutbox<ShopContext>(options => options.PollInterval = TimeSpan.Zero).Services.AddDbContext<ShopContext>(UseSqlite));

        (await Should.ThrowAsync<OptionsValidationException>(() => host.StartAsync())).Message.ShouldMention("PollInterval");
    }

    [Fact]
    public void Outbox_OfTwoContexts_MustBeTakenFromAContext()
    {
        using IHost host = Build(static walrus => walrus.AddOutbox<ShopContext>().AddOutbox<EmptyContext>().Services
            .AddPooledDbContextFactory<ShopContext>(UseSqlite).AddDbContext<EmptyContext>(UseSqlite));
        using IServiceScope scope = host.Services.CreateScope();
        using ShopContext db = host.Services.GetRequiredService<IDbContextFactory<ShopContext>>().CreateDbContext();

        Guid id = db.GetOutbox().Add("orders", "7", "herrings");

        db.Set<OutboxRecord>().Local.ShouldHaveSingleItem().Id.ShouldBe(id);
        Should.Throw<InvalidOperationException>(scope.ServiceProvider.GetRequiredService<IOutbox>).Message.ShouldMention("GetOutbox");
    }

    [Fact]
    public void Context_WithoutAConnectionStringForWalrus_CanStillCreateAMigration()
    {
        ServiceCollection services = [];
        services.AddDbContext<ShopContext>(UseSqlite).AddWalrus(connectionString: null).AddOutbox<ShopContext>();
        using ServiceProvider provider = services.BuildServiceProvider();

        provider.GetRequiredService<ShopContext>().Database.GenerateCreateScript().ShouldMention("walrus_outbox", "AUTOINCREMENT");
    }

    [Fact]
    public void Table_WithANamingConventionAndAnAuditColumn_KeepsItsReleasedColumn()
    {
        DbContextOptionsBuilder<AuditedContext> options = new();
        using AuditedContext db = new(options.UseSqlite("Data Source=:memory:").Options);

        db.Database.GenerateCreateScript().ShouldMention("\"createdat\" INTEGER", "_createdat\" TEXT");
    }

    [Fact]
    public async Task Inbox_WithoutAHost_IsRejected()
    {
        await using WalrusConnection walrus = new(UnusedAddress);
        QueueOptions options = new QueueOptions().UseInbox<ShopContext>();

        Should.Throw<ArgumentException>(() => walrus.Consumer.ReceiveAsync<string>("orders", "billing", options))
            .Message.ShouldMention("UseInbox", "AddQueueHandler");
    }

    private static void UseSqlite(DbContextOptionsBuilder options) => options.UseSqlite("Data Source=:memory:");

    private static IHost Build(Action<WalrusBuilder> configure)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        configure(builder.Services.AddWalrus(UnusedAddress));
        return builder.Build();
    }

    private sealed class AuditedContext(DbContextOptions<AuditedContext> options) : DbContext(options)
    {
        protected override void ConfigureConventions(ModelConfigurationBuilder configurationBuilder) =>
            configurationBuilder.Conventions.Add(static _ => new LowerCaseColumns());

        protected override void OnModelCreating(ModelBuilder modelBuilder) =>
            modelBuilder.AddWalrusTables().Entity<OutboxRecord>().Property<DateTime>("CreatedAt");
    }

    private sealed class LowerCaseColumns : IPropertyAddedConvention
    {
        public void ProcessPropertyAdded(
            IConventionPropertyBuilder propertyBuilder, IConventionContext<IConventionPropertyBuilder> context) =>
            propertyBuilder.HasColumnName(propertyBuilder.Metadata.Name.ToLowerInvariant());
    }

    private sealed class EmptyContext(DbContextOptions<EmptyContext> options) : DbContext(options);
}
