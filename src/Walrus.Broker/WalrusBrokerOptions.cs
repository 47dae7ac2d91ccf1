using Microsoft.Extensions.Logging;
using Walrus.Broker.Configuration;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.ObjectStorage;
using Walrus.Peers;
using Walrus.Storage;

namespace Walrus.Broker;

/// <summary>Configures an embedded <see cref="WalrusBroker"/>.</summary>
public sealed record WalrusBrokerOptions
{
    /// <summary>
    /// The smallest journal (write-ahead log) file size that fits the largest batch, given that one journal record may fill at most half of
    /// a file.
    /// </summary>
    private const long SmallJournalFileBytes = 2L * (BatchLimits.BytesMax + 4096);

    /// <summary>The persistent data directory. Null uses a temporary directory that is deleted on disposal.</summary>
    public string? DataDirectory { get; init; }

    /// <summary>The client port on 127.0.0.1. The default, 0, selects a free port.</summary>
    public int Port { get; init; }

    /// <summary>The node ID, 1 or greater and unique in the cluster. It is stored in the data directory and cannot change.</summary>
    public long NodeId { get; init; } = 1;

    /// <summary>
    /// The <see cref="WalrusBroker.NodeAddress"/> of a cluster member to join at the first start. Null bootstraps a new cluster.
    /// </summary>
    public string? Join { get; init; }

    /// <summary>The broker's zone, like Kafka's <c>broker.rack</c>. A cluster spreads replicas over its zones.</summary>
    public string? Rack { get; init; }

    /// <summary>The peer port. The default, 0, selects a free port.</summary>
    public int NodePort { get; init; }

    /// <summary>
    /// The password of the user <c>admin</c>. A new cluster with a password requires logins, and each node that joins it needs the same
    /// password or its own certificate. Null allows anonymous access.
    /// </summary>
    public string? AdminPassword { get; init; }

    /// <summary>
    /// Lets a broker with <see cref="AdminPassword"/> start although its existing cluster allows anonymous access, which then continues.
    /// </summary>
    public bool AllowOpenAccess { get; init; }

    /// <summary>
    /// Enables TLS on all ports with <c>ca.crt</c>, <c>node.crt</c> and <c>node.key</c> from this directory, as created by <c>walrus-cli
    /// certs</c>. Null disables TLS.
    /// </summary>
    public string? CertificatesDirectory { get; init; }

    /// <summary>
    /// How long an empty Kafka group waits for more members before its first rebalance. The default is zero, to keep tests fast.
    /// </summary>
    public TimeSpan FirstRebalanceDelay { get; init; } = TimeSpan.Zero;

    /// <summary>
    /// The default heartbeat interval of groups with <c>group.protocol=consumer</c>, from 100 ms to 15 s. It is 500 ms, to keep tests fast.
    /// Use a server's 5 s if flushes can be slow, because librdkafka's heartbeats time out after one interval.
    /// </summary>
    public TimeSpan ConsumerHeartbeatInterval { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// The longest timeout that a transactional producer may request (<c>transaction.max.timeout.ms</c>), from 1 s to 7 days. The default
    /// is one hour.
    /// </summary>
    public TimeSpan TransactionTimeoutMax { get; init; } = ProducerLimits.TransactionTimeoutMax;

    /// <summary>The partition count of topics that Kafka clients create without one (<c>num.partitions</c>).</summary>
    public int DefaultPartitions { get; init; } = 1;

    /// <summary>Whether Kafka clients create a missing topic by using it (<c>auto.create.topics.enable</c>).</summary>
    public bool AutoCreateTopics { get; init; } = true;

    /// <summary>The maximum size of a record batch or a native request, up to 16 MiB. The default is 1 MiB.</summary>
    public int MessageBytesMax { get; init; } = FrameLimits.BytesDefault;

    /// <summary>Whether a new cluster starts with the topic <c>logs</c>.</summary>
    public bool CreateLogsTopic { get; init; } = true;

    /// <summary>The topics to create at startup. Existing topics stay unchanged.</summary>
    public IReadOnlyList<WalrusTopic> Topics { get; init; } = [];

    /// <summary>The users to create at startup. Existing users stay unchanged. Requires <see cref="AdminPassword"/>.</summary>
    public IReadOnlyList<WalrusUser> Users { get; init; } = [];

    /// <summary>The port of the console, the HTTP API and the metrics on 127.0.0.1. 0 selects a free port. Null disables HTTP.</summary>
    public int? HttpPort { get; init; }

    /// <summary>
    /// More host names by which clients may address the console and the schema registry, such as <c>host.docker.internal</c>. Without
    /// authentication, unknown names are rejected to prevent DNS rebinding.
    /// </summary>
    public IReadOnlyList<string> HttpAllowedHosts { get; init; } = [];

    /// <summary>Enables HTTP on a free port if <see cref="HttpPort"/> is null. The HTTP port always serves the schema registry.</summary>
    public bool SchemaRegistry { get; init; }

    /// <summary>
    /// The object store for topics with <c>remote.storage.enable=true</c>. All nodes must share it, and the caller disposes it. If null,
    /// the subdirectory <c>tier</c> of the data directory is used, and segments are uploaded only while the cluster has a single node.
    /// </summary>
    public IObjectStore? ObjectStore { get; init; }

    /// <summary>Receives the broker's log, including the audit log. The caller disposes it. Null disables logging.</summary>
    public ILoggerFactory? LoggerFactory { get; init; }

    internal int? EffectiveHttpPort => HttpPort ?? (SchemaRegistry ? 0 : null);

    /// <summary>Returns the options that identify the broker, without the password.</summary>
    public override string ToString() =>
        $"{nameof(WalrusBrokerOptions)} {{ NodeId = {NodeId}, DataDirectory = {DataDirectory}, Port = {Port} }}";

    internal NodeOptions ToNodeOptions(string? ownDirectory)
    {
        if (FindProblem() is { } problem)
        {
            throw new ArgumentException(problem);
        }

        PeerAddress member = default;
        if (Join is not null && !PeerAddress.TryParse(Join, out member))
        {
            throw new ArgumentException($"Join: '{Join}' is not a valid address; use HOST:PORT, such as 127.0.0.1:6000.");
        }

        if (Rack is not null && !NodeMetadata.IsName(Rack))
        {
            throw new ArgumentException(
                $"Rack: '{Rack}' is not a valid rack; use 1 to {NodeMetadata.NodeNameCharsMax} printable ASCII characters without spaces.");
        }

        PeerTlsFiles? files = CertificatesDirectory is null ? null : PeerTlsFiles.In(CertificatesDirectory);
        return new NodeOptions
        {
            NodeId = new NodeId(NodeId),
            DataDirectory = ownDirectory ?? DataDirectory!,
            Client = new ListenAddress("127.0.0.1", Port),
            Raft = new ListenAddress("127.0.0.1", NodePort),
            Http = EffectiveHttpPort is { } http ? new ListenAddress("127.0.0.1", http) : null,
            HttpAllowedHosts = [.. HttpAllowedHosts],
            Rack = Rack,
            Join = Join is null ? null : member,
            IsTemporary = ownDirectory is not null,
            JournalFileBytes = ownDirectory is null ? LogOptions.JournalFileBytesDefault : SmallJournalFileBytes,
            JournalFiles = ownDirectory is null ? LogOptions.JournalFileCountDefault : LogOptions.JournalFileCountMin,
            LogLevels = new LogLevels(LogLevel.None, []),
            LoggerFactory = LoggerFactory,
            AdminPassword = AdminPassword,
            AllowsOpenAccess = AllowOpenAccess,
            ClientTls = files,
            PeerTls = files,
            FirstRebalanceDelay = FirstRebalanceDelay,
            ConsumerHeartbeatInterval = ConsumerHeartbeatInterval,
            TransactionTimeoutMax = TransactionTimeoutMax,
            KafkaPartitions = DefaultPartitions,
            CreatesTopics = AutoCreateTopics,
            CreatesLogsTopic = CreateLogsTopic,
            FrameBytesMax = MessageBytesMax,
            HandlesSignals = false,
            Tier = new TierOptions(ObjectStore ?? new FolderObjectStore(Path.Combine(ownDirectory ?? DataDirectory!, "tier")), Guid.NewGuid)
            {
                IsPrivate = ObjectStore is null,
            },
        };
    }

    private static string? CheckRange(string name, int value, int min, int max) =>
        value < min || value > max ? $"{name}: {value} is out of range; use {min} to {max}." : null;

    private static string? CheckTopic(WalrusTopic topic) => TopicName.TryParse(topic.Name, out TopicName name) && !name.IsReserved
        ? CheckRange($"{nameof(Topics)}, partitions of '{name}'", topic.Partitions, 1, PartitionNumber.PartitionsMax)
        : $"{nameof(Topics)}: '{topic.Name}' is not a valid topic name.";

    private static string? CheckHost(string host) => Uri.CheckHostName(host) == UriHostNameType.Unknown
        ? $"{nameof(HttpAllowedHosts)}: '{host}' is not a host name; omit the scheme and the port."
        : null;

    private string? FindProblem() =>
        CheckRange(nameof(DefaultPartitions), DefaultPartitions, 1, PartitionNumber.PartitionsMax)
        ?? CheckRange($"{nameof(ConsumerHeartbeatInterval)} in ms", (int)ConsumerHeartbeatInterval.TotalMilliseconds, 100, 15_000)
        ?? CheckRange(
            $"{nameof(TransactionTimeoutMax)} in ms",
            (int)TransactionTimeoutMax.TotalMilliseconds,
            NodeOptions.TransactionTimeoutMaxRangeMs.Min,
            NodeOptions.TransactionTimeoutMaxRangeMs.Max)
        ?? CheckRange(nameof(MessageBytesMax), MessageBytesMax, FrameLimits.BytesMin, FrameLimits.BytesMax)
        ?? CheckRange(nameof(HttpPort), HttpPort ?? 0, 0, ushort.MaxValue)
        ?? Topics.Select(CheckTopic).Concat(HttpAllowedHosts.Select(CheckHost)).FirstOrDefault(static problem => problem is not null)
        ?? (Users.Count > 0 && AdminPassword is null
            ? $"{nameof(Users)}: users need authentication to be enabled; set {nameof(AdminPassword)} too."
            : null);
}
