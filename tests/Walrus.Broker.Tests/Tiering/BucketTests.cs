using System.Text.Json;
using Azure.Storage;
using Azure.Storage.Blobs;
using Walrus.Client;
using Walrus.ObjectStorage;
using Walrus.ObjectStorage.Azure;
using Walrus.ObjectStorage.S3;
using Walrus.Testing;
using Walrus.Testing.Processes;
using static Walrus.Broker.Tests.Compaction.Table;

namespace Walrus.Broker.Tests.Tiering;

/// <summary>A store server for one test class, if it is installed.</summary>
public abstract class BucketFixture(bool isS3) : IAsyncLifetime
{
    private StoreServer? _server;

    public StoreServer Server
    {
        get
        {
            Assert.SkipWhen(_server is null, StoreServer.FindMissing(isS3) ?? "The object store has not started.");
            return _server;
        }
    }

    public async ValueTask InitializeAsync()
    {
        _server = StoreServer.FindMissing(isS3) is null ? await StoreServer.StartAsync(isS3) : null;
        if (_server is not null && !isS3)
        {
            await new BlobServiceClient(_server.Endpoint, new StorageSharedKeyCredential(StoreServer.User, StoreServer.Secret))
                .CreateBlobContainerAsync(StoreServer.Bucket);
        }
    }

    public async ValueTask DisposeAsync() => await (_server?.DisposeAsync() ?? default);

    public IObjectStore Open(string prefix, string? credentials = null) =>
        new ObjectStoreSettings(Server.LocationOf(prefix)) { Endpoint = Server.Endpoint, Credentials = credentials ?? Server.Credentials }
            .Open(static settings => new S3ObjectStore(settings), static settings => new AzureObjectStore(settings));
}

public sealed class SeaweedFs() : BucketFixture(isS3: true);

public sealed class Azurite() : BucketFixture(isS3: false);

[Trait("Run", "long")]
[Trait("Part", "buckets")]
public sealed class S3StoreTests(SeaweedFs bucket) : BucketTests(bucket), IClassFixture<SeaweedFs>;

[Trait("Run", "long")]
[Trait("Part", "buckets")]
public sealed class AzureStoreTests(Azurite bucket) : BucketTests(bucket), IClassFixture<Azurite>;

/// <summary>The contract on a real server, and the programs with its flags.</summary>
public abstract class BucketTests(BucketFixture bucket) : ObjectStoreContract
{
    [Fact]
    public async Task List_OfMoreThanOnePage_ReturnsAllKeys()
    {
        using IObjectStore store = Open();
        string[] keys = [.. Enumerable.Range(0, 1_100).Select(static number => $"t/{number:D4}")];

        await Parallel.ForEachAsync(keys, async (key, token) => await store.PutAsync(key, new byte[1], token));

        (await KeysAsync(store, "t/")).ShouldBe(keys);
    }

    [Fact]
    public async Task Backup_ToTheBucket_IsIncrementalVerifiedPrunedAndRestored()
    {
        string[] target = bucket.Server.CliArguments("backups/daily");
        await using WalrusBroker broker = await WalrusBroker.StartAsync();
        await using WalrusClient client = Connect(broker.Address);
        await client.RegisterAsync("large");
        await client.PutBatchAsync("large", [.. Enumerable.Range(0, 400).Select(static _ => (ReadOnlyMemory<byte>)new byte[100_000])]);
        await client.RegisterAsync(Topic);
        await client.WriteAsync("a=1");
        await WalrusCli.RunAsync(["backup", .. target, "--addr", broker.Address]);
        await client.WriteAsync("b=2");

        string report = await WalrusCli.RunAsync(["backup", .. target, "--keep", "1", "--json", "--addr", broker.Address]);

        JsonElement.Parse(report).GetProperty("copied_entries").GetInt64().ShouldBe(2);
        using IObjectStore store = bucket.Open("backups/daily");
        (await KeysAsync(store, "")).Length.ShouldBe(4, "one manifest, two files of the large topic and one of the small one");
        await WalrusCli.RunAsync(["backup", "verify", .. target]);
        await using WalrusBroker empty = await WalrusBroker.StartAsync();
        await WalrusCli.RunAsync(["restore", .. target, "--addr", empty.Address]);
        Consume(empty.Address, from: 0).ShouldBe(["0:a=1", "1:b=2"]);
        await using WalrusClient restored = Connect(empty.Address);
        (await restored.StateAsync("large")).Partitions[0].EndOffset.ShouldBe(400);
    }

    [Fact]
    [Trait("Gate", "yes")]
    [Trait("Native", "yes")]
    public async Task Node_WithTierFlags_UploadsAndIsRebuiltFromTheBucket()
    {
        using TempDirectory data = new();
        NodeSettings settings = new(data.File("old")) { Flags = bucket.Server.NodeFlags("tier") };
        await using (NodeProcess lost = await NodeProcess.StartAsync(settings))
        {
            await using WalrusClient client = lost.Connect();
            await client.CreateTieredAsync();
            await client.WriteAsync("a=1", "b=2");
            await client.UntilRemoteAsync(2);
        }

        await using NodeProcess node = await NodeProcess.StartAsync(settings with { DataDirectory = data.File("new") });
        await WalrusCli.RunAsync(["restore", .. bucket.Server.CliArguments("tier"), "--adopt", "--addr", $"{node.Client}"]);

        Consume($"{node.Client}", from: 0).ShouldBe(["0:a=1", "1:b=2"]);
    }

    protected override IObjectStore Open() => bucket.Open($"{Guid.NewGuid()}");

    protected override IObjectStore OpenRejecting()
    {
        using TempDirectory folder = new();
        File.WriteAllText(
            folder.File("wrong"),
            File.ReadAllText(bucket.Server.Credentials).Replace(StoreServer.Secret, "d3Jvbmc=", StringComparison.Ordinal));
        return bucket.Open("rejected", folder.File("wrong"));
    }
}
