using System.Text.Json.Nodes;
using Walrus.Broker.Tests.Outages;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Kafka.Recorded;
using Walrus.Kafka;
using Walrus.Protocol;
using static Walrus.Broker.Tests.Outages.WireCluster;

namespace Walrus.Broker.Tests;

/// <summary>The quota is one byte per second, so a request that is throttled by mistake waits for longer than the test does.</summary>
public sealed class QuotaTests : IAsyncLifetime
{
    private const string Password = "password";

    private WalrusBroker _broker = null!;
    private WalrusClient _client = null!;

    public async ValueTask InitializeAsync()
    {
        _broker = await WalrusBroker.StartAsync(new() { AdminPassword = Password });
        _client = new(new WalrusClientOptions { Address = _broker.Address, Security = new() { User = "admin", Password = Password } });
        await _client.RegisterAsync(Topic);
        await _client.PutAsync(Topic, new string('a', 3_000));
        await _client.PutAsync(Topic, new string('b', 3_000));
    }

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        await _broker.DisposeAsync();
    }

    [Fact]
    public async Task FetchQuota_Exceeded_CapsAndThrottlesFetchesOnly()
    {
        await SetAsync(new UserPatch("admin") { ReceivedBytesMax = 1 });
        using KafkaLine line = await LogInAsync();

        JsonNode first = await CallAsync(line, "Fetch", 11, Fetch(0));
        JsonNode second = await CallAsync(line, "Fetch", 11, Fetch(1));

        first.Number("throttle").ShouldBeInRange(3_000_000, 3_200_000, "one of the two batches");
        second.Number("throttle").ShouldBeGreaterThan(0);
        second["topics"]!.AsArray().ShouldBeEmpty();
        (await CallAsync(line, "Produce", 9, Produce(acks: -1))).Number("throttle").ShouldBe(0);
        (await CallAsync(line, "Metadata", 9, TopicOnly)).Error().ShouldBe(KafkaError.None);
        await _client.PutAsync(Topic, "c");
    }

    [Fact]
    public async Task ProduceQuota_ExceededByANativeClient_DelaysProducesOnly_UntilItIsRemoved()
    {
        await SetAsync(new UserPatch("admin") { SentBytesMax = 1 });
        await _client.PutAsync(Topic, new string('c', 3_000));
        using KafkaLine producer = await LogInAsync();
        using KafkaLine consumer = await LogInAsync();

        Task<JsonNode> produced = CallAsync(producer, "Produce", 9, Produce(acks: -1));

        (await CallAsync(consumer, "Fetch", 11, Fetch(0))).Number("throttle").ShouldBe(0);
        (await _client.GetAsync(Topic)).ShouldNotBeNull();
        (await _client.StateAsync(Topic)).Partitions[0].EndOffset.ShouldBe(3);
        await SetAsync(new UserPatch("admin") { SentBytesMax = 0 });
        (await produced).Error().ShouldBe(KafkaError.None);
    }

    private Task SetAsync(UserPatch user) => _client.ChangeAccessAsync(new AccessPatch { Users = [user] });

    private Task<KafkaLine> LogInAsync() => WireCluster.LogInAsync(_broker.Address, "admin", Password);
}
