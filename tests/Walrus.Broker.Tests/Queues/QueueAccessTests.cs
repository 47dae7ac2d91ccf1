using System.Text.Json.Nodes;
using Walrus.Broker.Tests.Outages;
using Walrus.Client;
using Walrus.Kafka;
using Walrus.Protocol;
using static Walrus.Broker.Tests.Queues.Jobs;

namespace Walrus.Broker.Tests.Queues;

public sealed class QueueAccessTests
{
    private const string Password = "a long password";

    private static readonly WalrusBrokerOptions Options = new()
    {
        AdminPassword = Password,
        Topics = Topics,
        Users = [new("shop", Password) { Grants = [new("all", "group", Group), new("all", "topic", Topic)] }],
    };

    [Fact]
    public async Task ShareSession_OfAnotherUser_CannotBeUsedOrReplaced()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(Options);
        await using WalrusClient admin = LogIn(broker, "admin");
        using ShareLine owner = await ShareLine.OpenAsync(await WireCluster.LogInAsync(broker.Address, "shop", Password));
        using ShareLine other = await ShareLine.OpenAsync(await WireCluster.LogInAsync(broker.Address, "admin", Password));
        await owner.FetchAsync();
        await admin.AddAsync("job");
        await owner.FetchAsync();

        other.Epoch = owner.Epoch;
        (await other.AcknowledgeAsync(0, 0, "1")).Error().ShouldBe(KafkaError.ShareSessionNotFound);
        other.Epoch = 0;
        (await other.FetchAsync()).Error().ShouldBe(KafkaError.None);

        (await owner.AcknowledgeAsync(0, 0, "1")).Error().ShouldBe(KafkaError.None);
    }

    [Fact]
    public async Task ShareApis_AfterTheTopicsGrantIsRevoked_AreDenied()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(Options);
        await using WalrusClient admin = LogIn(broker, "admin");
        using ShareLine share = await ShareLine.OpenAsync(await WireCluster.LogInAsync(broker.Address, "shop", Password));
        (await share.FetchAsync()).Error().ShouldBe(KafkaError.None);

        await admin.ChangeAccessAsync(new AccessPatch { DropGrants = [new("shop", "all", "topic", Topic)] });
        await admin.AddAsync("secret");

        JsonNode[] responses =
        [
            await share.FetchAsync(),
            await share.AcknowledgeAsync(0, 0, "1"),
            await share.CallAsync("AlterShareGroupOffsets", 0, $"'group':'{Group}',{WireCluster.Partition("'offset':1", Topic)}"),
            await share.CallAsync("DeleteShareGroupOffsets", 0, $"'group':'{Group}','topics':[{{'name':'{Topic}'}}]"),
            await DescribeAsync($"[{{'name':'{Topic}','partitions':[0]}}]"),
        ];
        responses.ShouldAllBe(response => response.Error() == KafkaError.TopicAuthorizationFailed);
        (await DescribeAsync("null")).ToJsonString().ShouldNotContain(Topic);
        (await admin.NextAsync()).ShouldHaveSingleItem().Count.ShouldBe(1);

        Task<JsonNode> DescribeAsync(string topics) =>
            share.CallAsync("DescribeShareGroupOffsets", 1, $"'groups':[{{'group':'{Group}','topics':{topics}}}]");
    }

    [Fact]
    public async Task DeadLetterTopic_WithoutGrantsOnIt_CannotBeSetOrRetried()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(Options);
        await using WalrusClient admin = LogIn(broker, "admin"), shop = LogIn(broker, "shop");
        using ShareLine share = await ShareLine.OpenAsync(await WireCluster.LogInAsync(broker.Address, "shop", Password));
        const string Change = "'configs':[{'name':'errors.deadletterqueue.topic.name','value':' dead'}]";

        (await Should.ThrowAsync<ServerErrorException>(() => shop.SetAsync(DeadLetters))).Code.ShouldBe(ServerErrorCode.AccessDenied);
        (await share.CallAsync("IncrementalAlterConfigs", 1, $"'resources':[{{'type':32,'name':'{Group}',{Change}}}]")).Error()
            .ShouldBe(KafkaError.TopicAuthorizationFailed);
        await admin.SetAsync(DeadLetters);
        (await Should.ThrowAsync<ServerErrorException>(() => shop.RetryDeadLettersAsync(Topic, Group))).Message
            .ShouldContain("may not read topic dead");
    }

    private static WalrusClient LogIn(WalrusBroker broker, string user) =>
        new(new WalrusClientOptions { Address = broker.Address, Security = new() { User = user, Password = Password } });
}
