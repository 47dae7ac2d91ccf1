using Confluent.Kafka;
using Confluent.SchemaRegistry;
using Walrus.Broker.Tests.Transactions;
using Walrus.Client;
using Walrus.ObjectStorage;
using static Walrus.Broker.Tests.Compaction.Table;

namespace Walrus.Broker.Tests.Tiering;

/// <summary>What <c>restore --adopt</c> may lose, and what it must not bring back.</summary>
public sealed class RebuildLossTests : IAsyncLifetime
{
    private readonly TestStore _store = new();
    private WalrusBroker _broker = null!;
    private WalrusClient _client = null!;

    private string[] Adopt => ["restore", _store.Location, "--adopt", "--addr", _broker.Address];

    public async ValueTask InitializeAsync()
    {
        _broker = await WalrusBroker.StartAsync(new() { ObjectStore = _store, SchemaRegistry = true });
        _client = Connect(_broker.Address);
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _store.Dispose();
    }

    [Fact]
    public async Task Transaction_ThatSpansTheCompactedSegmentsEnd_IsWhole()
    {
        await _client.CreateTableAsync("remote.storage.enable=true");
        await _client.WriteAsync("alice=100", "bob=100");
        using (IProducer<string, string> producer = Payments.Start(_broker.Address))
        {
            await producer.BeginAsync("alice=50");
            await _client.CompactTopicAsync(Topic);
            await _client.WaitForAsync(static partition => partition.Segments[0].Object is not null);
            await producer.SendAsync("bob=150");
            producer.CommitTransaction(Wait.Timeout);
        }

        await _client.WaitForAsync(static partition => partition.Compaction!.CleanEnd >= 3 && partition.Segments[0].Object is not null);
        await LoseClusterAsync();
        await WalrusCli.RunAsync(Adopt);

        (await _client.ScanAsync()).TakeLast(2).ShouldBe(["2:alice=50", "3:bob=150"]);
    }

    [Fact]
    public async Task Adoption_WithoutTheOldestNewestOrEveryObject_StopsAndNamesTheOffsets()
    {
        await _client.CreateTieredAsync();
        await UploadAsync("a=1", end: 1);
        await UploadAsync("b=2", end: 2);
        await Wait.UntilAsync(() => NewestManifest().Contains("\"uploaded_end\":2", StringComparison.Ordinal));
        await LoseClusterAsync();
        string[] files = [.. _store.Segments.Select(_store.PathOf)];
        byte[] oldest = await File.ReadAllBytesAsync(files[0]);

        File.Delete(files[0]);
        (await WalrusCli.FailAsync(Adopt)).ShouldMention("offsets 0 to 0", Topic, "--drop-unknown");
        File.Delete(files[1]);
        (await WalrusCli.FailAsync(Adopt)).ShouldMention("offsets 0 to 1");
        await File.WriteAllBytesAsync(files[0], oldest);
        (await WalrusCli.FailAsync(Adopt)).ShouldMention("offsets 1 to 1");

        await File.WriteAllTextAsync(files[1], "corrupt");
        (await WalrusCli.NotesAsync([.. Adopt, "--drop-unknown"])).ShouldMention("offsets 1 to 1");
        (await _client.ScanAsync()).ShouldBe(["0:a=1"]);
        await Wait.UntilAsync(() => !File.Exists(files[1]));
    }

    [Fact]
    public async Task Records_DeletedJustBeforeTheLoss_StayDeleted()
    {
        await _client.CreateTieredAsync();
        await _client.WriteAsync("a=1");
        await UploadAsync("b=2", end: 2);
        using (IAdminClient admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = _broker.Address }).Build())
        {
            await admin.DeleteRecordsAsync([new TopicPartitionOffset(Topic, 0, 1)]);
            await LoseClusterAsync();
        }

        await WalrusCli.RunAsync(Adopt);
        (await _client.ScanAsync()).ShouldBe(["1:b=2"]);

        await _client.DeleteAsync(Topic);
        await LoseClusterAsync();
        await WalrusCli.RunAsync(Adopt);
        await Should.ThrowAsync<UnknownTopicException>(async () => await _client.DescribeAsync(Topic));
    }

    [Fact]
    public async Task SchemaIds_OfClustersThatCouldNotSaveThem_AreNotReused()
    {
        await _client.CreateTieredAsync();
        await UploadAsync("a=1", end: 1);
        List<int> ids = [await RegisterAsync("string")];
        await UploadAsync("b=2", end: 2);

        foreach (string type in new[] { "int", "long" })
        {
            _store.IsDown = true;
            ids.Add(await RegisterAsync(type));
            await LoseClusterAsync();
            Array.ForEach(Directory.GetFiles(_store.PathOf(TierOwner.Manifests), "00001-*"), File.Delete);
            await WalrusCli.RunAsync(Adopt);
        }

        ids.Append(await RegisterAsync("double")).ShouldBeUnique();
        (await _client.GetSchemaAsync(new(ids[0]))).ShouldNotBeNull("it was registered before an uploaded record");
    }

    [Fact]
    public async Task ForeignObjects_AmongSegmentsAndManifests_AreKeptAndDoNotAffectARebuild()
    {
        await _client.CreateTieredAsync();
        await _client.CreateTopicAsync("untiered");
        await UploadAsync("a=1", end: 1);
        string segment = _store.Segments[0];
        string[] foreign =
        [
            $"{segment}.bak", $"{segment}.bak.part", "topics/notes.part",
            "manifests/0.part", "manifests/0.json", "manifests/x.json", "manifests/y.json", "manifests/z.json",
        ];
        Array.ForEach(foreign, key => File.WriteAllText(_store.PathOf(key), "foreign"));

        await _client.DeleteAsync(Topic);
        await Wait.UntilAsync(() => !File.Exists(_store.PathOf(segment)));
        await LoseClusterAsync();

        (await WalrusCli.NotesAsync(Adopt)).ShouldMention("not restored", "untiered", "adopted");
        foreign.ShouldAllBe(key => File.Exists(_store.PathOf(key)));
    }

    private async Task UploadAsync(string record, long end)
    {
        await _client.WriteAsync(record);
        await _client.WaitForAsync(partition => partition.Segments is [.., { Object: not null }, var open] && open.Base == end);
    }

    private async Task<int> RegisterAsync(string type)
    {
        using CachedSchemaRegistryClient registry = new(new SchemaRegistryConfig { Url = _broker.SchemaRegistryUrl });
        return await registry.RegisterSchemaAsync(type, new Schema($"\"{type}\"", Confluent.SchemaRegistry.SchemaType.Avro));
    }

    private string NewestManifest() =>
        File.ReadAllText(Directory.GetFiles(_store.PathOf(TierOwner.Manifests), "*.json").Max(StringComparer.Ordinal)!);

    /// <summary>Replaces the broker with an empty one. The old one cannot reach the store while it stops.</summary>
    [Fact]
    public async Task Adoption_ByAClusterInUse_ChangesNothing()
    {
        await _client.CreateTableAsync("remote.storage.enable=true");
        await _client.WriteAsync("a=1");
        await _client.CompactTopicAsync(Topic);
        await _client.WaitForAsync(static partition => partition.Segments[0].Object is not null);
        await LoseClusterAsync();
        await _client.CreateTopicAsync("ledger");
        await _client.PutAsync("ledger", "paid");

        (await WalrusCli.FailAsync(Adopt)).ShouldMention("'ledger'", "empty cluster", "nothing was changed");

        (await _client.TopicsAsync()).ShouldNotContain(static topic => topic.Name == Topic);
    }

    private async Task LoseClusterAsync()
    {
        _store.IsDown = true;
        await StopAsync();
        _store.IsDown = false;
        await InitializeAsync();
    }

    private async Task StopAsync()
    {
        await _client.DisposeAsync();
        await _broker.DisposeAsync();
    }
}
