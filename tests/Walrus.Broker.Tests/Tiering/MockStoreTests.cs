using Walrus.ObjectStorage;
using Walrus.ObjectStorage.Azure;
using Walrus.ObjectStorage.S3;
using Walrus.Testing.Programs;

namespace Walrus.Broker.Tests.Tiering;

/// <summary>The contract on a mock of one service.</summary>
public abstract class MockStoreTests(MockBucket bucket) : ObjectStoreContract, IAsyncLifetime
{
    protected MockBucket Bucket => bucket;

    public async ValueTask InitializeAsync() => await bucket.StartAsync();

    public async ValueTask DisposeAsync() => await bucket.DisposeAsync();

    protected override IObjectStore Open() => Open($"{Guid.NewGuid()}");

    protected override IObjectStore OpenRejecting() => Open(MockBucket.Denied);

    protected IObjectStore Open(string prefix) =>
        bucket.SettingsOf(prefix).Open(static settings => new S3ObjectStore(settings), static settings => new AzureObjectStore(settings));

    protected string[] Backup(string prefix, WalrusBroker broker)
    {
        ObjectStoreSettings store = bucket.SettingsOf(prefix);
        return ["backup", store.Location, "--endpoint", $"{store.Endpoint}", "--credentials", store.Credentials!, "--addr", broker.Address];
    }
}

public sealed class AmazonMockTests() : MockStoreTests(new MockS3())
{
    [Fact]
    public async Task Put_OfMoreThanTheFirstPartSizeAllows_UsesLargerPartsUpToANamedLimit()
    {
        using S3ObjectStore store = new(Bucket.SettingsOf("p")) { Parts = new PartSizes(FirstBytes: 100, MockS3.PartsMax) };
        byte[] bytes = new byte[6_700];
        new Random(1).NextBytes(bytes);

        await store.PutAsync("a", bytes, default);

        (await store.ReadAsync("a", 9_000, default)).ShouldBe(bytes);
        (await Should.ThrowAsync<ObjectStoreException>(store.PutAsync("b", new byte[6_701], default))).Message.ShouldMention("6700");
        (await store.ListUploadsAsync("", default).ToArrayAsync()).ShouldBeEmpty();
        (PartSizes.Default.ObjectBytesMax >> 30).ShouldBe(523);
    }

    [Fact]
    public async Task Backup_WhoseFileIsDeletedWhileTheManifestIsInFlight_FailsAndLeavesNoManifest()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync();
        await WalrusCli.RunAsync(["register", "orders", "--addr", broker.Address]);
        await WalrusCli.RunAsync(["put", "orders", "one", "--addr", broker.Address]);
        Bucket.BeforePut = static (key, objects) =>
        {
            if (key.StartsWith("p/backups/", StringComparison.Ordinal))
            {
                objects.Remove(objects.Keys.Single(static other => other.EndsWith(".segment", StringComparison.Ordinal)));
            }
        };

        (await WalrusCli.FailAsync(Backup("p", broker))).ShouldMention("was deleted or changed during the backup");

        using IObjectStore store = Open("p");
        (await KeysAsync(store, "backups")).ShouldBeEmpty();
    }

    [Theory]
    [InlineData("src/Walrus.Cli", "walrus-cli")]
    [InlineData("src/Walrus.Node", "walrus")]
    public void Program_AsBuilt_HasTheAssembliesThatTheCredentialChainLoads(string project, string name)
    {
        string program = BuiltProgram.PathOf(project, name);
        string folder = Path.GetDirectoryName(program)!;
        string[] assemblies = ["AWSSDK.SecurityToken.dll", "AWSSDK.SSO.dll", "AWSSDK.SSOOIDC.dll"];
        if (!File.Exists(Path.Combine(folder, name + ".dll")))
        {
            // A native executable has the UTF-8 names of the types that reflection can create.
            string image = File.ReadAllText(program, System.Text.Encoding.Latin1);
            string[] types = ["AmazonSecurityTokenServiceConfig", "AmazonSSOConfig", "AmazonSSOOIDCConfig"];
            types.ShouldAllBe(type => image.Contains(type, StringComparison.Ordinal));
            return;
        }

        assemblies.ShouldAllBe(assembly => File.Exists(Path.Combine(folder, assembly)));
    }
}

public sealed class GoogleMockTests() : MockStoreTests(new MockS3 { IgnoresConditions = true, RejectsDeletingMissingKeys = true })
{
    [Fact]
    public async Task Backup_WhileAnotherHoldsTheLease_FailsAndKeepsTheLease()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync();
        using IObjectStore store = Open("p");
        byte[] lease = "other 9999999999999"u8.ToArray();
        await store.PutAsync("lock", lease, default);

        (await WalrusCli.FailAsync(Backup("p", broker))).ShouldMention("another backup");

        (await store.ReadAsync("lock", 100, default)).ShouldBe(lease);
    }
}

public sealed class MinioMockTests() : MockStoreTests(new MockS3 { ListsUploadsByExactKey = true })
{
    [Fact]
    public async Task Upload_WhoseAbortFailed_IsListedByPrefixAndAbortedLater()
    {
        MockS3 minio = (MockS3)Bucket;
        using S3ObjectStore store = new(minio.SettingsOf("p")) { Parts = PartSizes.Default with { FirstBytes = 1 } };
        minio.RejectsAborts = true;
        await Should.ThrowAsync<ObjectStoreException>(store.PutAsync("t/a", new byte[MockS3.PartsMax + 1], default));
        minio.RejectsAborts = false;

        await store.AbortAsync(await store.ListUploadsAsync("t/", default).SingleAsync(), default);

        minio.UploadCount.ShouldBe(0);
    }
}

public sealed class DataLakeMockTests() : MockStoreTests(new MockDataLake())
{
    [Fact]
    public async Task Backup_AfterAnotherCreatedDirectories_Succeeds()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync();
        await WalrusCli.RunAsync(Backup("p", broker));

        await WalrusCli.RunAsync(Backup("p", broker));

        using IObjectStore store = Open("p");
        (await KeysAsync(store, "backups")).Length.ShouldBe(2);
    }
}
