using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Client;
using Walrus.Durable;
using Walrus.Protocol;
using Walrus.Testing;
using Walrus.Testing.Processes;

namespace Walrus.Broker.Tests.Typed;

/// <summary>
/// Runs alone: a listener for traces makes every client of the process add a header to its entries, also those of other tests.
/// </summary>
[CollectionDefinition(nameof(TracedClients), DisableParallelization = true)]
public sealed class TracedClients;

/// <summary>An application with consumers, as a team writes it.</summary>
[Collection(nameof(TracedClients))]
public sealed class ApplicationTests
{
    [Fact]
    public async Task Handler_OfEachEntry_HasAScopeAndTheTraceOfTheSender()
    {
        using ActivityListener listener = new()
        {
            ShouldListenTo = static source => source.Name == "Walrus.Client",
            Sample = static (ref ActivityCreationOptions<ActivityContext> _) => ActivitySamplingResult.AllDataAndRecorded,
        };
        ActivitySource.AddActivityListener(listener);
        await using WalrusBroker broker = await WalrusBroker.StartAsync();
        using IHost host = Application(broker.Address, walrus => walrus.AddQueueHandler<string, Billing>("orders", "billing"));
        await host.StartAsync();
        WalrusClient client = host.Services.GetRequiredService<WalrusClient>();
        await client.RegisterAsync("orders");
        using Activity order = new Activity("order").Start();

        await client.PutAsync("orders", new EntryData("two herrings") { Key = "42"u8.ToArray() });
        await client.PutAsync("orders", "plain");

        Work work = host.Services.GetRequiredService<Work>();
        Seen first = await work.NextAsync();
        Seen second = await work.NextAsync();
        (first.Text, first.Key, first.Trace).ShouldBe(("two herrings", "42", order.TraceId));
        (second.Text, second.Key).ShouldBe(("plain", null));
        second.Scope.ShouldNotBe(first.Scope);
        await host.StopAsync();
        (await client.GroupAsync("orders", "billing")).Partitions.Single().Lag.ShouldBe(0);
    }

    [Fact]
    public async Task Entry_PutAndHandled_HasSpansAndMetricsByTheMessagingConventions()
    {
        const string Topic = "measured";
        const string Destination = "messaging.destination.name";
        ConcurrentQueue<Activity> spans = [];
        ConcurrentQueue<string> measured = [];
        using ActivityListener traces = new()
        {
            ShouldListenTo = static source => source.Name == "Walrus.Client",
            Sample = static (ref ActivityCreationOptions<ActivityContext> _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = spans.Enqueue,
        };
        ActivitySource.AddActivityListener(traces);
        using MeterListener meters = new() { InstrumentPublished = Listen };
        meters.SetMeasurementEventCallback<long>((instrument, _, tags, _) => Note(instrument, tags));
        meters.SetMeasurementEventCallback<double>((instrument, _, tags, _) => Note(instrument, tags));
        meters.Start();
        await using WalrusBroker broker = await WalrusBroker.StartAsync();
        using IHost host = Application(broker.Address, walrus => walrus.AddQueueHandler<string, Billing>(Topic, "billing"));
        await host.StartAsync();
        WalrusClient client = host.Services.GetRequiredService<WalrusClient>();
        await client.RegisterAsync(Topic);

        await client.PutAsync(Topic, new EntryData("two herrings"));
        await host.Services.GetRequiredService<Work>().NextAsync();
        await host.StopAsync();

        spans.Where(static span => Topic.Equals(span.GetTagItem(Destination)))
            .Select(static span =>
                $"{span.DisplayName} {span.Kind} {span.GetTagItem("messaging.system")} {span.GetTagItem("messaging.operation.type")}")
            .ShouldBe(["put measured Producer walrus send", "process measured Consumer walrus process"], ignoreOrder: true);
        measured.ShouldBe(
            [
                "messaging.client.operation.duration",
                "messaging.client.sent.messages",
                "messaging.client.consumed.messages",
                "messaging.process.duration",
            ],
            ignoreOrder: true);

        static void Listen(Instrument instrument, MeterListener listener)
        {
            if (instrument.Meter.Name == "Walrus.Client")
            {
                listener.EnableMeasurementEvents(instrument);
            }
        }

        void Note(Instrument instrument, ReadOnlySpan<KeyValuePair<string, object?>> tags)
        {
            if (tags.ToArray().Any(static tag => tag is { Key: Destination, Value: Topic }))
            {
                measured.Enqueue(instrument.Name);
            }
        }
    }

    [Theory]
    [InlineData("reject")]
    [InlineData("throw")]
    public async Task FailedRecord_AfterTheGroupsDeadLetterTopicWasReset_IsALetterInTheDefaultTopic(string action)
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync();
        using IHost host = Application(broker.Address, walrus => walrus.AddQueueHandler<string, Billing>("orders", "billing", options =>
        {
            options.DeliveryLimit = 2;
            options.Backoff = TimeSpan.Zero;
        }));
        WalrusClient client = host.Services.GetRequiredService<WalrusClient>();
        HealthCheckService health = host.Services.GetRequiredService<HealthCheckService>();
        await host.StartAsync();
        await Wait.UntilAsync(async () => (await health.CheckHealthAsync()).Status == HealthStatus.Healthy);
        await client.ConfigureGroupAsync("billing", new Dictionary<string, string?> { ["errors.deadletterqueue.topic.name"] = null });

        await client.PutAsync("orders", action);

        await Wait.UntilAsync(async () => (await client.ListDeadLettersAsync(new("orders", "billing"))).Total == 1);
        (await health.CheckHealthAsync()).Status.ShouldBe(HealthStatus.Healthy);
        await host.StopAsync();
    }

    [Theory]
    [InlineData("orders", "billing", HealthStatus.Healthy, "reachable")]
    [InlineData("other", "billing", HealthStatus.Unhealthy, "may not describe topic orders")]
    [InlineData("orders", "other", HealthStatus.Unhealthy, "group billing")]
    public async Task HealthCheck_OfAConsumer_ReportsWhetherItMayRead(string topic, string group, HealthStatus status, string text)
    {
        const string Password = "a-long-password";
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new()
        {
            AdminPassword = Password,
            Users = [new("shop", Password) { Grants = [new("all", "group", group), new("read", "topic", topic)] }],
        });
        await using WalrusClient admin = new(new WalrusClientOptions { Address = $"walrus://admin:{Password}@{broker.Address}" });
        await admin.CreateQueueAsync("orders", "billing");
        using IHost host = Application(
            $"walrus://shop:{Password}@{broker.Address}", walrus => walrus.AddQueueHandler<string, Billing>("orders", "billing"));
        HealthCheckService health = host.Services.GetRequiredService<HealthCheckService>();
        await host.StartAsync();
        HealthReportEntry report = default;

        await Wait.UntilAsync(async () => (report = (await health.CheckHealthAsync()).Entries["walrus"]).Description!.Contains(text));

        report.Status.ShouldBe(status);
        await admin.ChangeAccessAsync(
            new AccessPatch { Grants = [new("shop", "all", "topic", "orders"), new("shop", "all", "group", "billing")] });
        await Wait.UntilAsync(async () => (await health.CheckHealthAsync()).Status == HealthStatus.Healthy);
        await host.StopAsync();
    }

    /// <summary>A worker with two consumers and a producer, while each node is killed in turn.</summary>
    [Fact]
    public async Task Handlers_WhileEachNodeIsKilledInTurn_GetEveryEntryAndHardlyAnyTwice()
    {
        const int Each = 30;
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(nodes: 3);
        using IHost host = Application(
            cluster.BootstrapServers,
            walrus => walrus.AddQueueHandler<string, Billing>("orders", "billing").AddQueueHandler<string, Shipping>("orders", "shipping"));
        Work work = host.Services.GetRequiredService<Work>();
        await using WalrusProducer producer =
            new(new WalrusProducerOptions { Servers = [.. cluster.BootstrapServers.Split(',').Select(ServerAddress.Parse)] });
        await host.StartAsync();
        await host.Services.GetRequiredService<WalrusClient>().RegisterAsync("orders");
        List<Seen> seen = [];
        int put = 0;
        for (int node = 1; node <= cluster.Nodes; node++)
        {
            await cluster.WaitForCopiesAsync();
            Task puts = Task.WhenAll(Enumerable.Range(put, Each).Select(number => producer.PutAsync("orders", new EntryData($"{number}"))));
            put += Each;
            seen.Add(await work.NextAsync());
            cluster.Kill(node);
            await puts;
            await cluster.RestartAsync(node);
        }

        while (seen.DistinctBy(static one => (one.Group, one.Text)).Count() < 2 * put)
        {
            seen.Add(await work.NextAsync());
        }

        await host.StopAsync();
        (seen.Count - (2 * put))
            .ShouldBeLessThanOrEqualTo(2 * cluster.Nodes, "each of two consumers has one entry in work when a node dies");
    }

    [Fact]
    [Trait("Run", "long")]
    public async Task DurableProducerAndHandler_ThatMayOnlyWriteAndOnlyRead_NeedNoOtherRights()
    {
        using TempDirectory outbox = new();
        SecureBroker broker = new();
        await broker.InitializeAsync();
        try
        {
            await broker.AdministerAsync("groups", "create-queue", "ledger", "billing", "--worker", "shop");
            await broker.AdministerAsync("grants", "add", "crawler", "produce", "ledger");
            string As(string user) =>
                $"walrus://{user}:{Uri.EscapeDataString(SecureBroker.Password)}@{broker.Address}?tls=true&ca={broker.Authority}";
            await using DurableProducer producer =
                await DurableProducer.OpenAsync(new DurableProducerOptions { Directory = outbox.Path, Address = As("crawler") });
            using IHost host = Application(As("shop"), walrus => walrus.AddQueueHandler<string, Billing>("ledger", "billing"));
            await host.StartAsync();

            await producer.PutAsync("ledger", "two herrings");

            (await host.Services.GetRequiredService<Work>().NextAsync()).Text.ShouldBe("two herrings");
            await host.StopAsync();
        }
        finally
        {
            await broker.DisposeAsync();
        }
    }

    [Fact]
    public async Task HealthCheck_WithAndWithoutABroker_SaysWhich()
    {
        int port = FreePorts.Next();
        using IHost host = Application($"127.0.0.1:{port}", static _ => { });
        HealthCheckService health = host.Services.GetRequiredService<HealthCheckService>();
        await using (await WalrusBroker.StartAsync(new() { Port = port }))
        {
            (await health.CheckHealthAsync()).Status.ShouldBe(HealthStatus.Healthy);
        }

        await Wait.UntilAsync(() => !host.Services.GetRequiredService<WalrusClient>().IsConnected);

        HealthReport report = await health.CheckHealthAsync();
        report.Status.ShouldBe(HealthStatus.Unhealthy);
        report.Entries["walrus"].Description.ShouldMention("No connection");
    }

    private static IHost Application(string address, Action<WalrusBuilder> add)
    {
        HostApplicationBuilder builder = Host.CreateApplicationBuilder();
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton<Work>().AddScoped<Scope>().AddHealthChecks().AddCheck<WalrusHealthCheck>("walrus");
        add(builder.Services.AddWalrus(address, static options => options.ConnectTimeout = Wait.Timeout));
        return builder.Build();
    }

    private sealed record Seen(string? Text, string? Key, string Group, Guid Scope, ActivityTraceId? Trace);

    private sealed class Scope
    {
        public Guid Id { get; } = Guid.NewGuid();
    }

    /// <summary>What the handlers of an application have seen.</summary>
    private sealed class Work
    {
        private readonly BlockingCollection<Seen> _seen = [];

        public void Add(Seen seen) => _seen.Add(seen);

        public Task<Seen> NextAsync() =>
            Task.Run(() => _seen.TryTake(out Seen? seen, Wait.Timeout) ? seen : throw new TimeoutException("No handler was called."));
    }

    private sealed class Billing(Work work, Scope scope) : IRecordHandler<string>
    {
        public Task HandleAsync(QueueRecord<string> record, CancellationToken cancellationToken)
        {
            work.Add(new Seen(record.Value, record.Key, "billing", scope.Id, Activity.Current?.TraceId));
            if (record.Value == "reject")
            {
                record.Reject("no stock");
            }

            return record.Value == "throw" ? throw new InvalidDataException("declined") : Task.CompletedTask;
        }
    }

    private sealed class Shipping(Work work) : IRecordHandler<string>
    {
        public Task HandleAsync(QueueRecord<string> record, CancellationToken cancellationToken)
        {
            work.Add(new Seen(record.Value, record.Key, "shipping", Guid.Empty, Trace: null));
            return Task.CompletedTask;
        }
    }
}
