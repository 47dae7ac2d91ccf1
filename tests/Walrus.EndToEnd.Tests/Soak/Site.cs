using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Confluent.SchemaRegistry;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.Testing;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Soak;

/// <summary>How clients and the CLI reach one cluster: the soaked one, its mirror or its restored backup.</summary>
internal sealed class Site(TestCluster cluster)
{
    public const string Password = "a long password";
    public const int Partitions = 3;

    private const string User = "app";
    private const string Group = "services";

    private static readonly TokenSigner Signer = new();

    /// <summary>The first three nodes keep their addresses.</summary>
    private readonly NodeSettings[] _bootstrap = [.. cluster.Running.Take(3).Select(cluster.SettingsOf)];

    public string Folder => cluster.Folder;

    public string Servers => string.Join(',', _bootstrap.Select(static node => $"{node.ClientHost}:{node.ClientPort}"));

    public string? CaFile => _bootstrap[0].CaFile;

    public ClientConfig Kafka => new()
    {
        BootstrapServers = Servers,
        SecurityProtocol = CaFile is null ? SecurityProtocol.SaslPlaintext : SecurityProtocol.SaslSsl,
        SslCaLocation = CaFile,
        SaslMechanism = SaslMechanism.ScramSha512,
        SaslUsername = User,
        SaslPassword = Password,
    };

    /// <summary>The user has no grants of its own, and its tokens expire many times during a run.</summary>
    public ClientSecurity GroupMember => _bootstrap[0].Security with
    {
        User = null,
        Password = null,
        Token = static _ => ValueTask.FromResult(Signer.Sign("member", [Group], TimeSpan.FromMinutes(2))),
    };

    public string JavaProperties => $"""
        security.protocol=SASL_SSL
        ssl.truststore.type=PEM
        ssl.truststore.location={CaFile}
        sasl.mechanism=SCRAM-SHA-512
        sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="{User}" password="{Password}";
        """;

    public static NodeSettings Configure(NodeSettings node) => node with
    {
        AdminPassword = Password,
        HttpPort = FreePorts.Next(),
        JournalFileBytes = 16 << 20,
        Flags =
        [
            "--tier", Directory.CreateDirectory(Path.Combine(Path.GetDirectoryName(node.DataDirectory)!, "tier")).FullName,
            .. Signer.Publish($"{node.DataDirectory}.jwks"),
        ],
        Variables = new Dictionary<string, string> { ["DOTNET_GCHeapHardLimit"] = "0x30000000", ["WALRUS_MAX_SEGMENT_ENTRIES"] = "1000" },
    };

    public WalrusClient Connect() =>
        new(new WalrusClientOptions { Address = Servers, Security = _bootstrap[0].Security with { User = User } });

    public WalrusConnection ConnectAsGroupMember() => new(new WalrusOptions { ConnectionString = Servers, Security = GroupMember });

    public IProducer<int, TValue> CreateProducer<TValue>() =>
        new ProducerBuilder<int, TValue>(new ProducerConfig(Kafka) { EnableIdempotence = true })
            .SetLogHandler(static (_, _) => { }).Build();

    public CachedSchemaRegistryClient ConnectToRegistry() => new(new SchemaRegistryConfig
    {
        Url = string.Join(',', _bootstrap.Select(node => $"{(CaFile is null ? "http" : "https")}://{node.ClientHost}:{node.HttpPort}")),
        BasicAuthCredentialsSource = AuthCredentialsSource.UserInfo,
        BasicAuthUserInfo = $"{User}:{Password}",
    });

    public async Task CreateUserAsync()
    {
        await File.WriteAllTextAsync(Path.Combine(Folder, "password"), Password);
        await RunCliAsync("users", "create", User, "--new-password-file", "password");
        await RunCliAsync("grants", "add", User, "describe", "--on", "cluster");
        foreach (string resource in (string[])["topic", "group", "transactional-id"])
        {
            await RunCliAsync("grants", "add", User, "all", "*", "--on", resource);
            await RunCliAsync("grants", "add", $"Group:{Group}", "all", "*", "--on", resource);
        }
    }

    public Task CreateTopicAsync(string topic, params string[] configs) =>
        RunCliAsync(["topics", "create", topic, .. configs, "--partitions", $"{Partitions}"]);

    public async Task DeleteFirstRecordAsync(string topic)
    {
        using IAdminClient admin = new AdminClientBuilder(Kafka).Build();
        await admin.DeleteRecordsAsync([new(topic, 0, 1)], new DeleteRecordsOptions { RequestTimeout = Wait.Timeout });
    }

    public ChildProcess StartCli(params string[] arguments) => ChildProcess.Start(
        BuiltProgram.PathOf("src/Walrus.Cli", "walrus-cli"),
        [.. arguments, "--addr", Servers, .. CaFile is null ? (string[])[] : ["--ca", CaFile]],
        Folder,
        new Dictionary<string, string> { ["WALRUS_USER"] = "admin", ["WALRUS_PASSWORD"] = Password });

    public async Task<Finished> TryCliAsync(params string[] arguments)
    {
        await using ChildProcess cli = StartCli(arguments);
        return await cli.FinishAsync(Wait.LongTimeout);
    }

    public async Task RunCliAsync(params string[] arguments)
    {
        Finished end = await TryCliAsync(arguments);
        end.ExitCode.ShouldBe(0, $"walrus-cli {string.Join(' ', arguments)}\n{end.Output}\n{end.Errors}");
    }
}
