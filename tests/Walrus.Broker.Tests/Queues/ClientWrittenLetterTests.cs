using System.Text;
using Walrus.Client;
using Walrus.Protocol;
using static Walrus.Broker.Tests.Queues.Jobs;

namespace Walrus.Broker.Tests.Queues;

/// <summary>The dead letters that Walrus.Client wrote itself before 0.4.</summary>
public sealed class ClientWrittenLetterTests : IAsyncLifetime
{
    private const string Own = "jobs.workers.dead";

    private WalrusBroker _broker = null!;

    private WalrusClient Client { get; set; } = null!;

    private string[] Retry => ["groups", "retry", Topic, Group, "--addr", _broker.Address];

    public async ValueTask InitializeAsync()
    {
        _broker = await WalrusBroker.StartAsync(new() { Topics = [.. Topics, new(Own), new("shared")] });
        Client = Connect(_broker.Address);
    }

    public async ValueTask DisposeAsync()
    {
        await Client.DisposeAsync();
        await _broker.DisposeAsync();
    }

    [Theory]
    [InlineData(null)]
    [InlineData(Dead)]
    [InlineData(Own)]
    public async Task Retry_WithAnyDeadLetterTopic_RepublishesEachLetterOnce(string? configured)
    {
        await FailAsync("order");
        await Client.ConfigureAsync(Own, new SettingsPatch().WithConfig(Accepts, "true"));
        await Client.SetAsync($"errors.deadletterqueue.topic.name={configured}");

        await WalrusCli.RunAsync(Retry);
        await WalrusCli.RunAsync(Retry);

        List<EntryData> records = await Client.ReplayAsync();
        records.Select(static record => record.Text).ShouldBe(["order", "order"]);
        records[^1].Headers.Select(static header => header.Key).ShouldBe([RetriedRecords.OnlyGroupHeader]);
    }

    [Fact]
    public async Task Retry_AfterTheOldClientReturnedALetter_SkipsThatLetter()
    {
        await FailAsync("returned");
        await Client.SeekGroupAsync(Own, "return", SeekPlace.End);
        await FailAsync("open");

        await WalrusCli.RunAsync(Retry);

        (await ValuesAsync()).ShouldBe(["returned", "open", "open"]);
    }

    [Fact]
    public async Task BrokerRetry_WhileTheClientsTopicHasLetters_NamesThatTopic()
    {
        await FailAsync("order");
        await Client.SetAsync(DeadLetters);

        (await Client.RetryDeadLettersAsync(Topic, Group)).HostedTopic.ShouldBe(Own);

        (await Client.RetryDeadLettersAsync(new RetryDeadLettersRequest(Topic, Group) { From = Own })).Republished.ShouldBe(1);
        (await Client.RetryDeadLettersAsync(Topic, Group)).HostedTopic.ShouldBeNull();
    }

    [Fact]
    public async Task Retry_ToACompactedTopic_IsRejectedAndKeepsTheLetter()
    {
        await FailAsync("order");
        await Client.ConfigureAsync(Topic, new SettingsPatch().WithConfig("cleanup.policy", "compact"));

        (await WalrusCli.FailAsync(Retry)).ShouldContain("is compacted");

        await Client.ConfigureAsync(Topic, new SettingsPatch().WithConfig("cleanup.policy", "delete"));
        (await Client.RetryDeadLettersAsync(Topic, Group)).Republished.ShouldBe(1);
    }

    [Fact]
    public async Task Retry_FromASharedTopic_LeavesTheLettersOfOtherQueues()
    {
        await FailAsync("ours", "shared");
        await FailAsync("theirs", "shared", "others");

        await WalrusCli.RunAsync([.. Retry, "--from", "shared"]);

        (await ValuesAsync()).ShouldBe(["ours", "theirs", "ours"]);
        (await Client.ListDeadLettersAsync(new(Topic, "others") { From = "shared" })).Total.ShouldBe(1);
    }

    [Fact]
    public async Task Retry_FromATopicWithoutAGrant_IsDenied()
    {
        const string Password = "a-long-password";
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new()
        {
            AdminPassword = Password,
            Topics = Topics,
            Users = [new("shop", Password) { Grants = [new("all", "group", Group), new("all", "topic", Topic)] }],
        });
        await using WalrusClient shop = Connect($"walrus://shop:{Password}@{broker.Address}");

        Task retrying = shop.RetryDeadLettersAsync(new RetryDeadLettersRequest(Topic, Group) { From = Dead });

        (await Should.ThrowAsync<ServerErrorException>(retrying)).Message.ShouldMention("may not", Dead);
    }

    private static KeyValuePair<string, ReadOnlyMemory<byte>?> Header(string name, string value) =>
        new($"walrus-dead-{name}", Encoding.UTF8.GetBytes(value));

    private async Task<IEnumerable<string?>> ValuesAsync() => (await Client.ReplayAsync()).Select(static record => record.Text);

    private async Task FailAsync(string value, string letters = Own, string group = Group)
    {
        ProducedEntry? stored = await Client.PutAsync(Topic, new EntryData(value));
        await Client.PutAsync(letters, new EntryData(value)
        {
            Headers =
            [
                Header("topic", Topic), Header("partition", "0"), Header("offset", $"{stored?.Offset}"), Header("group", group),
                Header("tries", "5"), Header("error", ""), Header("message", "declined"),
            ],
        });
    }
}
