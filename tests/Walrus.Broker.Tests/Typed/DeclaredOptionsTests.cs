using Walrus.Broker.Tests.Queues;
using Walrus.Client;
using Walrus.Client.Tests;
using Walrus.Protocol;
using static Walrus.Broker.Tests.Queues.Jobs;

namespace Walrus.Broker.Tests.Typed;

/// <summary>An option that a deployment changes applies, unless an operator has set that config.</summary>
public sealed class DeclaredOptionsTests : TypedClientFixture
{
    private const string Backoff = "walrus.share.backoff.ms";
    private const string MaxBackoff = "walrus.share.backoff.max.ms";
    private const string Limit = "share.delivery.count.limit";
    private const string Copies = "errors.deadletterqueue.copy.record.enable";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task NewGroup_WithDefaultOptions_OutlastsAnOutageWithoutConfigsOfItsOwn(bool operatorNamesTopic)
    {
        if (operatorNamesTopic)
        {
            await Connection.Admin.CreateTopicAsync(Dead, 1, new SettingsPatch().WithConfig(Accepts, "true"));
            await Connection.Admin.SetAsync(DeadLetters);
        }

        IReadOnlyDictionary<string, string> configs = await DeployAsync(new());

        QueueDocument queue = await DescribeAsync();
        int delays = queue.DeliveryLimit!.Value - 1;
        TimeSpan.FromMilliseconds(queue.BackoffMs!.Value * ((1 << delays) - 1)).ShouldBeGreaterThan(TimeSpan.FromMinutes(10));
        configs.Count.ShouldBe(operatorNamesTopic ? 1 : 0);
    }

    [Fact]
    public async Task Option_ChangedByEachDeployment_AppliesUntilAnOperatorSetsIt()
    {
        await DeployAsync(new());
        (await DeployAsync(new() { Backoff = TimeSpan.FromSeconds(60), DeliveryLimit = 3 }))[Backoff].ShouldBe("60000");
        (await DeployAsync(new() { Backoff = TimeSpan.FromSeconds(7) }))[Backoff].ShouldBe("7000");
        (await DeployAsync(new()))[Backoff].ShouldBe("7000");

        await Connection.Admin.SetAsync($"{Backoff}=7000");
        IReadOnlyDictionary<string, string> configs = await DeployAsync(new() { Backoff = TimeSpan.FromSeconds(9), DeliveryLimit = 4 });
        (configs[Backoff], configs[Limit]).ShouldBe(("7000", "4"));

        await Connection.Admin.SetAsync($"{Backoff}=");
        (await DeployAsync(new() { Backoff = TimeSpan.FromSeconds(9) }))[Backoff].ShouldBe("9000");
    }

    [Theory]
    [InlineData(MaxBackoff, "2000")]
    [InlineData(Backoff, "30000")]
    public async Task BackoffRange_InConflictWithAnOperatorsConfig_YieldsToIt(string config, string value)
    {
        await Connection.Admin.SetAsync($"{config}={value}");

        IReadOnlyDictionary<string, string> configs =
            await DeployAsync(new() { Backoff = TimeSpan.FromSeconds(10), MaxBackoff = TimeSpan.FromSeconds(20) });

        (configs[Backoff], configs[MaxBackoff]).ShouldBe((value, value));
    }

    [Theory]
    [InlineData("1000", "60000")]
    [InlineData("2000", "2000")]
    public async Task Backoff_InAGroupWithoutAListOfDeclaredConfigs_ReplacesOnlyTheClientsDefault(string stored, string expected)
    {
        await Connection.Admin.CreateTopicAsync("workers.dead", 1, new SettingsPatch().WithConfig(Accepts, "true"));
        await Connection.Admin.SetAsync($"{Backoff}={stored}", "errors.deadletterqueue.topic.name=workers.dead", $"{Copies}=true");

        (await DeployAsync(new() { Backoff = TimeSpan.FromSeconds(60) }))[Backoff].ShouldBe(expected);
    }

    [Fact]
    public async Task MaxBackoff_BelowTheDefaultBackoff_LowersThatDefault()
    {
        await DeployAsync(new() { MaxBackoff = TimeSpan.FromMilliseconds(200) });

        (await DescribeAsync()).BackoffMs.ShouldBe(200);
    }

    [Fact]
    public async Task DropFailedRecords_OmittedByTheNextDeployment_Ends()
    {
        await DeployAsync(new() { DropFailedRecords = true });
        (await DescribeAsync()).HasDeadLetterTopic.ShouldBeFalse();

        (await DeployAsync(new())).ShouldBeEmpty();
    }

    [Fact]
    public async Task OrderByKey_SetToFalseLater_KeepsTheOrderAndIsLogged()
    {
        using EventLog log = new();
        await DeployAsync(new() { OrderByKey = true });

        (await DeployAsync(new() { OrderByKey = false }, log))["walrus.share.order"].ShouldBe("key");

        await log.Seen(24);
    }

    [Theory]
    [InlineData("walrus.share.order", "none", "key")]
    public async Task Consumer_AgainstAnOperatorsConfig_DoesNotStart(string config, string value, string needed)
    {
        await Connection.Admin.SetAsync($"{config}={value}");

        QueueSetupException failure = await Should.ThrowAsync<QueueSetupException>(() => DeployAsync(new() { OrderByKey = true }));

        failure.Message.ShouldMention($"walrus-cli groups config {Group} {config}={needed}");
        (await Connection.Admin.ListGroupsAsync()).ShouldBeEmpty();
    }

    [Fact]
    public async Task Group_WhoseConfigsAnOperatorResets_HasNoneLeft()
    {
        await DeployAsync(new() { Backoff = TimeSpan.FromSeconds(60), DeliveryLimit = 3 });

        await Connection.Admin.SetAsync($"{Backoff}=", $"{Limit}=");

        (await Connection.Admin.GetGroupConfigsAsync(Group)).ShouldBeEmpty();
    }

    private async Task<QueueDocument> DescribeAsync() => (await Connection.Admin.DescribeGroupAsync(Group, Topic))[0].Queue!;

    /// <summary>Starts a consumer, lets it accept one record, and returns the group's configs.</summary>
    private async Task<IReadOnlyDictionary<string, string>> DeployAsync(QueueOptions options, EventLog? log = null)
    {
        await ProduceAsync(1);
        await using WalrusConnection connection = new(new WalrusOptions { ConnectionString = Server.Address, LoggerFactory = log });
        await foreach (QueueRecord<int> record in connection.Consumer.ReceiveAsync<int>(Topic, Group, options).Take(1))
        {
            record.Accept();
        }

        return await Connection.Admin.GetGroupConfigsAsync(Group);
    }
}
