using Confluent.Kafka;
using Walrus.Client;
using Walrus.Protocol;
using static Walrus.Broker.Tests.Compaction.Table;

namespace Walrus.Broker.Tests.Tiering;

public sealed class FailingStoreTests : IAsyncLifetime
{
    private readonly TestStore _store = new();
    private WalrusBroker _broker = null!;
    private WalrusClient _client = null!;

    public async ValueTask InitializeAsync()
    {
        _broker = await WalrusBroker.StartAsync(new() { ObjectStore = _store });
        _client = Connect(_broker.Address);
    }

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        await _broker.DisposeAsync();
        _store.Dispose();
    }

    [Fact]
    public async Task Store_WhileDown_StopsNoWriteOrLocalRead_AndTheStatusSaysSo()
    {
        _store.IsDown = true;
        await _client.CreateTieredAsync();

        await _client.UntilProblemAsync("the test store is down");
        await _client.WriteAsync("a=1");

        (await _client.ScanAsync()).ShouldBe(["0:a=1"]);
        (await WalrusCli.RunAsync("cluster", "status", "--addr", _broker.Address)).ShouldContain("store is down");
        _store.IsDown = false;
        await _client.UntilRemoteAsync(1);
        (await _client.ClusterAsync()).Tier.ShouldNotBeNull().Problems.ShouldBeEmpty();
    }

    [Fact]
    public async Task Object_ThatIsLostBeforeTheReplicasAreDropped_IsUploadedAgain()
    {
        await _client.CreateTieredAsync("local.retention.ms=-1");
        await _client.WriteAsync("a=1");
        await Wait.UntilAsync(async () => await _client.KeysAsync() is [_]);
        string first = (await _client.KeysAsync())[0];

        File.Delete(_store.PathOf(first));
        await _client.ConfigureAsync(Topic, Tiered.Patch("local.retention.ms=0"));
        await _client.UntilRemoteAsync(1);

        (await _client.KeysAsync()).ShouldHaveSingleItem().ShouldNotBe(first);
        (await _client.ScanAsync()).ShouldBe(["0:a=1"]);
    }

    [Fact]
    public async Task Object_ThatIsMissingTruncatedOrCorrupt_IsNamed_AndNoConsumerSkipsIt()
    {
        await _client.CreateTieredAsync();
        await _client.WriteAsync("a=1");
        await _client.UntilRemoteAsync(1);
        string path = _store.PathOf(_store.Segments.ShouldHaveSingleItem());
        byte[] good = await File.ReadAllBytesAsync(path);
        File.Delete(path);
        using IConsumer<string, string> consumer = Assign(new TopicPartitionOffset(Topic, 0, 0));

        await _client.UntilProblemAsync($"{path} is missing");
        (await WalrusCli.FailAsync("get", Topic, "--addr", _broker.Address)).ShouldContain(path);
        await File.WriteAllBytesAsync(path, good[..^1]);
        await _client.UntilProblemAsync($"{path} is truncated");
        await File.WriteAllBytesAsync(path, [1, .. good[1..]]); // The batch's own checksum does not cover its base offset.
        await _client.UntilProblemAsync($"{path} is corrupt");
        await File.WriteAllBytesAsync(path, good);

        consumer.Consume(Wait.Timeout).Offset.Value.ShouldBe(0);
        (await _client.ClusterAsync()).Tier.ShouldNotBeNull().Problems.ShouldBeEmpty();
    }

    [Fact]
    public async Task Fetch_OfAColdAndAWarmPartition_DeliversTheWarmOneDuringTheDownload()
    {
        await _client.CreateTieredAsync();
        await _client.WriteAsync("a=cold");
        await _client.UntilRemoteAsync(1);
        TaskCompletionSource download = new();
        (_store.Gate, int before) = (download.Task, _store.Downloads);
        using IConsumer<string, string> consumer = Assign(new(Topic, 0, 0), new("logs", 0, 0));
        await Wait.UntilAsync(() => _store.Downloads > before);

        await _client.PutAsync("logs", "warm");

        consumer.Consume(Wait.Timeout).Message.Value.ShouldBe("warm");
        download.SetResult();
        consumer.Consume(Wait.Timeout).Message.Value.ShouldBe("cold");
        _store.Downloads.ShouldBe(before + 2, "one download for the index and one for the chunk, however often the consumer asked");
    }

    [Fact]
    public async Task Store_OfAnotherClusterOrWithOtherObjects_IsNotChanged()
    {
        await _client.CreateTieredAsync();
        await _client.WriteAsync("a=1");
        await _client.UntilRemoteAsync(1);
        string[] objects = _store.Segments;
        await using WalrusBroker second = await WalrusBroker.StartAsync(new() { ObjectStore = _store });
        await using WalrusClient intruder = Connect(second.Address);

        await intruder.CreateTieredAsync();
        await intruder.UntilProblemAsync($"belongs to cluster {(await _client.ClusterAsync()).ClusterId}");
        (await WalrusCli.FailAsync("cluster", "status", "--addr", second.Address)).ShouldContain("belongs to cluster");
        (await _client.ClusterAsync()).Tier!.OwnershipConflict.ShouldBeNull();
        File.Delete(_store.PathOf("owner"));
        await intruder.UntilProblemAsync("contains other objects");
        await _client.UntilProblemAsync("set the same --tier on all nodes");

        _store.Segments.ShouldBe(objects);
    }

    /// <summary>An offset reset would fail the consumer.</summary>
    private IConsumer<string, string> Assign(params TopicPartitionOffset[] positions)
    {
        ConsumerConfig config = new() { BootstrapServers = _broker.Address, GroupId = "g", AutoOffsetReset = AutoOffsetReset.Error };
        IConsumer<string, string> consumer = new ConsumerBuilder<string, string>(config).SetLogHandler(static (_, _) => { }).Build();
        consumer.Assign(positions);
        return consumer;
    }
}
