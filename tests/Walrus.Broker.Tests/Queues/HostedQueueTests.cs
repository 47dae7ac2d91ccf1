using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Walrus.Client;
using Walrus.Protocol;
using static Walrus.Broker.Tests.Queues.Jobs;

namespace Walrus.Broker.Tests.Queues;

public sealed class HostedQueueTests
{
    private const string Own = "jobs.workers.dead";
    private const string Password = "a long password";
    private const string Limit = "share.delivery.count.limit";
    private const string LimitReached = "the delivery limit was reached";

    [Theory]
    [InlineData("reject", null, null, 1, "no stock")]
    [InlineData("reject, then throw", null, null, 1, "no stock")]
    [InlineData("throw", $"{Limit}=3", null, 3, "declined")]
    [InlineData("throw", $"{Limit}=7", null, 7, "declined")]
    [InlineData("throw", $"{Limit}=3", 9, 3, "declined")]
    [InlineData("throw", $"{Limit}=3", 1, 1, "declined")]
    [InlineData("throw", "walrus.share.backoff.ms=1", null, 5, "declined")]
    [InlineData("release", $"{Limit}=2", null, 2, LimitReached)]
    [InlineData("release", null, null, 5, LimitReached)]
    [InlineData("release", $"{Limit}=7", 3, 3, LimitReached)]
    public async Task FailedRecord_WithoutADeadLetterTopic_EndsInTheConsumersTopic(
        string action, string? config, int? triesMax, int attempts, string message)
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { Topics = Topics });
        await using WalrusClient client = Connect(broker.Address);
        await (config is null ? Task.CompletedTask : client.SetAsync(config));

        (await ConsumeAsync(client, broker.Address, action, triesMax)).ShouldBe(attempts);

        EntryData letter = (await client.ReadAllAsync(Own)).ShouldHaveSingleItem();
        (letter.Text, letter.FindHeader(DeadLetter.MessageHeader)).ShouldBe((action, message));
    }

    [Theory]
    [InlineData("reject", 1, "no stock")]
    [InlineData("throw", 5, "System.IO.InvalidDataException: declined")]
    [InlineData("release", 5, LimitReached)]
    public async Task FailedRecord_WithOnlyTheConsumeGrant_EndsInTheGroupsTopic(string action, int attempts, string message)
    {
        await using WalrusBroker broker = await StartSecureAsync(Topic, Group);
        await using WalrusClient admin = Connect(As("admin", broker));
        await admin.SetAsync(DeadLetters);

        (await ConsumeAsync(admin, As("shop", broker), action)).ShouldBe(attempts);

        (await admin.ReadAllAsync(Dead)).ShouldHaveSingleItem().FindHeader("__dlq.errors.message").ShouldBe(message);
        (await admin.RetryDeadLettersAsync(Topic, Group)).ShouldBe(new(Republished: 1, Missing: 0));
    }

    [Fact]
    public async Task Record_AcceptedBeforeTheHandlerThrows_HasNoLetter()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { Topics = Topics });
        await using WalrusClient client = Connect(broker.Address);

        (await ConsumeAsync(client, broker.Address, "accept, then throw", triesMax: 1)).ShouldBe(1);

        (await client.TopicsAsync()).ShouldNotContain(topic => topic.Name == Own);
    }

    [Fact]
    public async Task Record_WhoseConsumersCrashUpToTheLimit_EndsInTheConsumersTopic()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { Topics = Topics });
        await using WalrusClient client = Connect(broker.Address);
        await client.SetAsync($"{Limit}=2");
        await client.AddAsync("hang");

        // The last attempt is repeated twice, with the record running alone.
        for (int crash = 1; crash <= 4; crash++)
        {
            using IHost crashing = Application(broker.Address);
            await crashing.StartAsync();
            Delivery held = await crashing.Services.GetRequiredService<Calls>().Hanging.Task.WaitAsync(Wait.Timeout);
            await crashing.Services.GetRequiredService<WalrusClient>().DisposeAsync();
            await crashing.StopAsync();
            await client.ExtendAsync(Topic, Group, [held.Entry.Receipt], Limits.GroupVisibilityMin);
        }

        (await ConsumeAsync(client, broker.Address, action: null)).ShouldBe(0);

        (await client.ReadAllAsync(Own)).ShouldHaveSingleItem().Text.ShouldBe("hang");
    }

    [Theory]
    [InlineData(Dead)]
    [InlineData(Own)]
    public async Task Retry_AfterTheGroupGetsADeadLetterTopic_RepublishesEachEarlierLetterOnce(string configured)
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { Topics = Topics });
        await using WalrusClient client = Connect(broker.Address);
        string[] retry = ["groups", "retry", Topic, Group, "--addr", broker.Address];
        await ConsumeAsync(client, broker.Address, "reject");
        await WalrusCli.RunAsync(retry);
        await ConsumeAsync(client, broker.Address, action: null);
        await client.ConfigureAsync(Own, new SettingsPatch().WithConfig(Accepts, "true"));
        await client.SetAsync($"errors.deadletterqueue.topic.name={configured}");

        await WalrusCli.RunAsync(retry);
        await WalrusCli.RunAsync(retry);

        List<EntryData> records = await client.ReadAllAsync(Topic);
        records.Select(static record => record.Text).ShouldBe(["reject", "reject", "reject"]);
        records[^1].FindHeader(DeadLetter.TopicHeader).ShouldBeNull();
    }

    [Fact]
    public async Task BrokerRetry_WhileTheConsumersTopicHasLetters_NamesThatTopic()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { Topics = Topics });
        await using WalrusClient client = Connect(broker.Address);
        await ConsumeAsync(client, broker.Address, "reject");
        (await Should.ThrowAsync<ServerErrorException>(() => client.RetryDeadLettersAsync(Topic, Group))).Message.ShouldContain(Own);
        await client.SetAsync(DeadLetters);

        (await client.RetryDeadLettersAsync(Topic, Group)).HostedTopic.ShouldBe(Own);

        (await DeadLetter.ReturnAsync(client, Own)).ShouldBe(1);
        (await client.RetryDeadLettersAsync(Topic, Group)).HostedTopic.ShouldBeNull();
    }

    [Fact]
    public async Task Retry_ToACompactedTopic_IsRejectedAndKeepsTheLetter()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { Topics = Topics });
        await using WalrusClient client = Connect(broker.Address);
        await ConsumeAsync(client, broker.Address, "reject");
        await client.ConfigureAsync(Topic, new SettingsPatch().WithConfig("cleanup.policy", "compact"));

        (await WalrusCli.FailAsync("groups", "retry", Topic, Group, "--addr", broker.Address)).ShouldContain("is compacted");

        await client.ConfigureAsync(Topic, new SettingsPatch().WithConfig("cleanup.policy", "delete"));
        (await DeadLetter.ReturnAsync(client, Own)).ShouldBe(1);
    }

    [Fact]
    public async Task Retry_FromATopicWithAnotherQueuesLetters_Warns()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { Topics = Topics });
        await using WalrusClient client = Connect(broker.Address);
        await ConsumeAsync(client, broker.Address, "reject");

        string notes = await WalrusCli.NotesAsync("groups", "retry", Topic, "other", "--from", Own, "--addr", broker.Address);

        notes.ShouldContain($"also has letters of group '{Group}' of '{Topic}'");
    }

    [Fact]
    public async Task Retry_OfARecordThatIsALetter_KeepsItsHeaders()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { Topics = Topics });
        await using WalrusClient client = Connect(broker.Address);
        await client.PutAsync(
            Topic, new EntryData { Value = "reject"u8.ToArray(), Headers = [new(DeadLetter.TopicHeader, "orders"u8.ToArray())] });
        await ConsumeAsync(client, broker.Address, action: null);

        (await DeadLetter.ReturnAsync(client, Own)).ShouldBe(1);

        EntryData retried = (await client.ReadAllAsync(Topic))[1];
        retried.Headers.Select(static header => header.Key).ShouldBe([DeadLetter.TopicHeader, DeadLetter.OnlyGroupHeader]);
        retried.FindHeader(DeadLetter.TopicHeader).ShouldBe("orders");
    }

    [Theory]
    [InlineData(Topic, Group, HealthStatus.Healthy, "reachable")]
    [InlineData("other", Group, HealthStatus.Unhealthy, "may not describe topic jobs")]
    [InlineData(Topic, "other", HealthStatus.Unhealthy, "may not use group workers")]
    public async Task HealthCheck_OfAConsumer_ReportsWhetherItMayRead(string topic, string group, HealthStatus status, string text)
    {
        await using WalrusBroker broker = await StartSecureAsync(topic, group);
        await using WalrusClient admin = Connect(As("admin", broker));
        using IHost host = Application(As("shop", broker));
        HealthCheckService health = host.Services.GetRequiredService<HealthCheckService>();
        await host.StartAsync();
        HealthReportEntry report = default;

        await Wait.UntilAsync(async () => (report = (await health.CheckHealthAsync()).Entries["walrus"]).Description!.Contains(text));

        report.Status.ShouldBe(status);
        await admin.ChangeAccessAsync(
            new AccessPatch { Grants = [new("shop", "all", "topic", Topic), new("shop", "all", "group", Group)] });
        await Wait.UntilAsync(async () => (await health.CheckHealthAsync()).Status == HealthStatus.Healthy);
        await host.StopAsync();
    }

    private static Task<WalrusBroker> StartSecureAsync(string topic, string group) => WalrusBroker.StartAsync(new()
    {
        AdminPassword = Password,
        Topics = Topics,
        Users = [new("shop", Password) { Grants = [new("read", "group", group), new("read", "topic", topic)] }],
    });

    private static string As(string user, WalrusBroker broker) => $"walrus://{user}:{Uri.EscapeDataString(Password)}@{broker.Address}";

    /// <summary>Adds a record, runs a consumer until the group has no lag, and returns the number of handler calls.</summary>
    private static async Task<int> ConsumeAsync(WalrusClient client, string address, string? action, int? triesMax = null)
    {
        await (action is null ? Task.CompletedTask : client.AddAsync(action));
        using IHost host = Application(address, triesMax);
        await host.StartAsync();
        await Wait.UntilAsync(async () => (await client.GroupsAsync(Topic)).Contains(Group));
        await client.UntilAsync(static at => at.Lag == 0);
        await host.StopAsync();
        return host.Services.GetRequiredService<Calls>().All.Count;
    }

    private static IHost Application(string address, int? triesMax = null)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddLogging().AddSingleton<Calls>()
            .AddWalrusClient(options => (options.Address, options.ConnectTimeout) = (address, Wait.Timeout))
            .AddWalrusConsumer<Handler>(Topic, Group, options =>
            {
                options.RetryAfter = Limits.GroupVisibilityMin;
                if (triesMax is { } tries)
                {
                    options.TriesMax = tries;
                }
            })
            .AddHealthChecks().AddCheck<WalrusHealthCheck>("walrus");
        return builder.Build();
    }

    private sealed class Calls
    {
        public ConcurrentQueue<Delivery> All { get; } = [];

        public TaskCompletionSource<Delivery> Hanging { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    /// <summary>Performs the actions that the record's value lists.</summary>
    private sealed class Handler(Calls calls) : IWalrusHandler
    {
        public async Task HandleAsync(Delivery entry, CancellationToken cancellationToken)
        {
            calls.All.Enqueue(entry);
            foreach (string action in entry.Data.Text!.Split(", then "))
            {
                await (action switch
                {
                    "accept" => entry.AckAsync(cancellationToken),
                    "release" => entry.ReleaseAsync(cancellationToken),
                    "reject" => entry.RejectAsync("no stock", cancellationToken),
                    "hang" when calls.Hanging.TrySetResult(entry) => new TaskCompletionSource().Task.WaitAsync(cancellationToken),
                    _ => throw new InvalidDataException("declined"),
                });
            }
        }
    }
}
