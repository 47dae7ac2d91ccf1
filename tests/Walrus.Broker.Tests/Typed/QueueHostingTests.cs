using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Walrus.Client;
using static Walrus.Broker.Tests.Queues.Jobs;

namespace Walrus.Broker.Tests.Typed;

[Collection(nameof(TracedClients))]
public sealed class QueueHostingTests : TypedClientFixture
{
    [Fact]
    public async Task Handlers_ConfiguredFromSections_RunConcurrentlyInScopesAndContinueTheTrace()
    {
        ConcurrentQueue<Activity> spans = [];
        using ActivityListener listener = new()
        {
            ShouldListenTo = static source => source.Name == "Walrus.Client",
            Sample = static (ref ActivityCreationOptions<ActivityContext> _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = spans.Enqueue,
        };
        ActivitySource.AddActivityListener(listener);
        using IHost host = Build("Walrus:Jobs:concurrency=2", "Walrus:Jobs:MaxBackoff=00:01:00", "Walrus:Jobs:DeadLetterTopic=failed");
        await host.StartAsync();

        await host.Services.GetRequiredService<IRecordProducer>().ProduceBatchAsync<Job>(Topic, [new("a", new("x")), new("b", new("y"))]);
        await Server.TestKit.WaitForGroupAsync(Group, Topic, Wait.Timeout);
        await host.StopAsync();

        ActivitySpanId sent = spans.Single(static span => span.DisplayName == "put jobs").SpanId;
        spans.Where(static span => span.DisplayName == "process jobs").Select(static span => span.ParentSpanId).ShouldBe([sent, sent]);
        (await Connection.Admin.GetGroupConfigsAsync(Group)).Select(static config => $"{config.Key}={config.Value}").ShouldBe(
            [
                "errors.deadletterqueue.topic.name=failed", "walrus.share.backoff.max.ms=60000",
                "walrus.share.declared.configs=errors.deadletterqueue.topic.name,walrus.share.backoff.max.ms",
            ],
            ignoreOrder: true);
    }

    [Theory]
    [InlineData("Walrus:ConnectionString=", "ConnectionString is missing")]
    [InlineData("Walrus:ConnectionString=walrus://shop:hidden?word@localhost", "ConnectionString is invalid")]
    [InlineData("Walrus:DeliveryTimeout=01:00:00", "DeliveryTimeout")]
    [InlineData("Walrus:Jobs:Concurrency=0", "jobs/workers: Concurrency")]
    [InlineData("Walrus:Jobs:DeliveryLimit=1", "DeliveryLimit")]
    [InlineData("Walrus:Jobs:Backoff=5", "00:00:30")]
    [InlineData("Walrus:Jobs:Backoff=00:30:00", "MaxBackoff")]
    [InlineData("Walrus:Security:User=shop", "Walrus:Security")]
    [InlineData("Walrus:Password=hidden", "Set User")]
    [InlineData("Walrus:User=shop", "Set Password")]
    [InlineData("Walrus:Jobs:HandlerTimeout=00:00:00", "HandlerTimeout")]
    [InlineData("Section=Walrus:Typo", "Walrus:Typo")]
    [InlineData("Walrus:Jobs:OrderByKeys=true", "Walrus:Jobs:OrderByKeys")]
    [InlineData("Walrus:Jobs:OrderByKey=yes", "true or false")]
    public async Task Host_WithAnInvalidOption_DoesNotStart(string setting, string term)
    {
        using IHost host = Build(setting);

        Exception failure = (await Record.ExceptionAsync(() => host.StartAsync())).ShouldNotBeNull();

        failure.Message.ShouldMention(term);
        failure.ToString().ShouldNotContain("hidden");
    }

    [Fact]
    public async Task Handler_WithAnUnusableDeadLetterTopic_IsUnhealthyUntilThatIsFixed()
    {
        await Connection.Admin.CreateTopicAsync("workers.dead");
        await Connection.Admin.PutAsync("workers.dead", "not a letter");
        using IHost host = Build();
        HealthCheckService health = host.Services.GetRequiredService<HealthCheckService>();
        await host.StartAsync();

        await Wait.UntilAsync(async () => (await health.CheckHealthAsync()).Entries["walrus"].Description!.Contains(Accepts));

        await Connection.Admin.DeleteAsync("workers.dead");
        await Wait.UntilAsync(async () => (await health.CheckHealthAsync()).Status == HealthStatus.Healthy);
        await host.StopAsync();
    }

    [Fact]
    public async Task Handler_WithAnUnregisteredDependency_IsUnhealthyAndConsumesNothing()
    {
        await ProduceAsync(new Job("x"));
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddWalrus(Server.Address).AddQueueHandler<Job, Handler>(Topic, Group);
        builder.Services.AddHealthChecks().AddCheck<WalrusHealthCheck>("walrus");
        using IHost host = builder.Build();
        HealthCheckService health = host.Services.GetRequiredService<HealthCheckService>();

        await host.StartAsync();

        await Wait.UntilAsync(async () => (await health.CheckHealthAsync()).Entries["walrus"].Description!.Contains("cannot be created"));
        (await Connection.Admin.ListGroupsAsync()).ShouldBeEmpty();
        await host.StopAsync();
    }

    [Theory]
    [InlineData("walrus://", "admin")]
    [InlineData("walrus://admin@", "")]
    [InlineData("walrus://other:outdated@", "admin")]
    public async Task Password_InItsOwnKey_LogsInWithoutEncoding(string login, string user)
    {
        const string Password = "p@ss:word%41/?#";
        await using WalrusBroker secure = await WalrusBroker.StartAsync(new() { AdminPassword = Password });
        using IHost host =
            Build($"Walrus:ConnectionString={login}{secure.Address}", $"Walrus:User={user}", $"Walrus:Password={Password}\n");

        RecordPosition stored = await host.Services.GetRequiredService<IRecordProducer>().ProduceAsync(Topic, "key", 7);

        stored.Offset.ShouldBe(0);
    }

    [Fact]
    public void Handler_AddedTwiceToOneQueue_IsRejected()
    {
        WalrusBuilder builder = new ServiceCollection().AddWalrus(Server.Address).AddQueueHandler<Job, Handler>(Topic, Group);

        Should.Throw<InvalidOperationException>(() => builder.AddQueueHandler<Job, Handler>(Topic, Group)).Message.ShouldMention(Group);
    }

    private IHost Build(params string[] settings)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddCommandLine([$"Walrus:ConnectionString={Server.Address}", "Walrus:Jobs:Concurrency=1", .. settings]);
        string section = builder.Configuration["Section"] ?? "Walrus:Jobs";
        builder.Services.AddSingleton(new ConcurrentDictionary<Handler, bool>()).AddWalrus(builder.Configuration.GetSection("Walrus"))
            .AddQueueHandler<Job, Handler>(Topic, Group, builder.Configuration.GetSection(section));
        builder.Services.AddHealthChecks().AddCheck<WalrusHealthCheck>("walrus");
        return builder.Build();
    }

    /// <summary>Returns only when a second instance has been called.</summary>
    private sealed class Handler(ConcurrentDictionary<Handler, bool> instances) : IRecordHandler<Job>
    {
        public Task HandleAsync(QueueRecord<Job> record, CancellationToken cancellationToken)
        {
            instances[this] = true;
            return Wait.UntilAsync(() => instances.Count == 2);
        }
    }
}
