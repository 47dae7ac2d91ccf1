using System.Collections.Immutable;
using System.Net;
using Microsoft.Extensions.Logging;
using OpenTelemetry.Metrics;
using Walrus.Broker.Faults;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Peers;
using Walrus.Storage;

namespace Walrus.Broker.Configuration;

/// <summary>The validated configuration of a node, from the command line and the environment.</summary>
internal sealed record NodeOptions
{
    /// <summary>Default client connection limit. Fits a file descriptor limit of 20,000.</summary>
    public const int ConnectionsDefault = 10_000;

    /// <summary>Default idle timeout for a partly received frame.</summary>
    public static readonly TimeSpan FrameIdleDefault = TimeSpan.FromSeconds(30);

    /// <summary>Default rollover check interval (<c>WALRUS_MONITOR_CHECK_MS</c>).</summary>
    public static readonly TimeSpan MonitorIntervalDefault = TimeSpan.FromSeconds(10);

    public const long BalanceBytesPerSecondDefault = SegmentPeers.RepairBytesPerSecond / 2;
    public const long CompactionBytesPerSecondDefault = 512L * 1024 * 1024;
    public const long CompactionMemoryBytesMax = KeyOffsetMap.MemoryBytesMax;

    public NodeId NodeId { get; init; } = new(1);

    /// <summary>The data directory. If <see cref="InstanceKey"/> is set, the node stores its data in a subdirectory of it.</summary>
    public string DataDirectory { get; init; } = "./data";

    /// <summary>Selects a subdirectory of <see cref="DataDirectory"/> for the store. Null uses the data directory itself.</summary>
    public string? InstanceKey { get; init; }

    public ListenAddress Client { get; init; } = new("127.0.0.1", 8080);

    /// <summary>The listener for health checks, metrics and the console. Null disables HTTP.</summary>
    public ListenAddress? Http { get; init; } = new("127.0.0.1", 8081);

    /// <summary>The host names that <see cref="Http"/> accepts without authentication, besides the node's own names.</summary>
    public ImmutableArray<string> HttpAllowedHosts { get; init; } = [];

    /// <summary>The addresses from which <see cref="Http"/> accepts credentials without TLS.</summary>
    public ImmutableArray<IPNetwork> HttpTrustedProxies { get; init; } = [];

    /// <summary>The file in which the executable publishes the node's readiness and address, or null.</summary>
    public string? StatusFile { get; init; }

    /// <summary>Whether <see cref="Http"/> serves the web console.</summary>
    public ConsoleMode Console { get; init; } = ConsoleMode.On;

    /// <summary>
    /// True if <see cref="Console"/> was set explicitly. The console is then served to remote hosts even without authentication.
    /// </summary>
    public bool IsConsoleSet { get; init; }

    /// <summary>Whether <see cref="Http"/> serves the schema registry's REST API.</summary>
    public ConsoleMode SchemaRegistry { get; init; } = ConsoleMode.On;

    /// <summary>The embedding application's loggers. They apply their own levels.</summary>
    public ILoggerFactory? LoggerFactory { get; init; }

    /// <summary>Like <see cref="IsConsoleSet"/>, for <see cref="SchemaRegistry"/>.</summary>
    public bool IsSchemaRegistrySet { get; init; }

    /// <summary>
    /// The host advertised to clients. Null uses the host of <see cref="Client"/>, or the peer host if that is a wildcard address.
    /// </summary>
    public string? ClientAdvertisedHost { get; init; }

    /// <summary>The full address advertised to clients, for use with port forwarding. Null advertises <see cref="Client"/>.</summary>
    public PeerAddress? ClientAdvertised { get; init; }

    /// <summary>An optional second client port on the host of <see cref="Client"/>.</summary>
    public int? KafkaPort { get; init; }

    /// <summary>Additional client listeners, with unique names and ports.</summary>
    public ImmutableArray<NamedListener> Listeners { get; init; } = [];

    /// <summary>Whether the Kafka protocol is enabled.</summary>
    public bool SpeaksKafka { get; init; } = true;

    /// <summary>Whether the node's own threads wait for client and peer sockets, on Linux x64. Otherwise the runtime does.</summary>
    public bool HasSocketThreads { get; init; } = true;

    /// <summary>Whether Kafka Metadata requests create missing topics (<c>auto.create.topics.enable</c>).</summary>
    public bool CreatesTopics { get; init; } = true;

    public Workarounds DisabledWorkarounds { get; init; }

    /// <summary>Whether a node that bootstraps a cluster creates the topic <c>logs</c>.</summary>
    public bool CreatesLogsTopic { get; init; } = true;

    /// <summary>The default partition count for topics that Kafka clients create (<c>num.partitions</c>).</summary>
    public int KafkaPartitions { get; init; } = 1;

    /// <summary>How long an empty Kafka group waits for more members before its first rebalance.</summary>
    public TimeSpan FirstRebalanceDelay { get; init; } = FirstRebalanceDelayDefault;

    public static TimeSpan FirstRebalanceDelayDefault => Walrus.Kafka.KafkaLimits.FirstRebalanceDelay;

    /// <summary>Kafka's <c>group.consumer.heartbeat.interval.ms</c>.</summary>
    public TimeSpan ConsumerHeartbeatInterval { get; init; } = Walrus.Kafka.KafkaLimits.ConsumerHeartbeatInterval;

    /// <summary>Kafka's <c>transaction.max.timeout.ms</c>.</summary>
    public TimeSpan TransactionTimeoutMax { get; init; } = ProducerLimits.TransactionTimeoutMax;

    /// <summary>The values that <see cref="TransactionTimeoutMax"/> can have. An idle transactional ID outlasts each of them.</summary>
    public static (int Min, int Max) TransactionTimeoutMaxRangeMs =>
        (1_000, (int)Walrus.Kafka.KafkaLimits.TransactionalIdExpiration.TotalMilliseconds);

    /// <summary>Whether the node handles SIGTERM, SIGINT, SIGQUIT (graceful shutdown) and SIGHUP.</summary>
    public bool HandlesSignals { get; init; } = true;

    /// <summary>
    /// If true, SIGHUP stops the node, as expected in a terminal. Otherwise SIGHUP reopens the log file and reloads certificates.
    /// </summary>
    public bool StopsAtHangUp { get; init; }

    /// <summary>The listener for peer connections.</summary>
    public ListenAddress Raft { get; init; } = new("127.0.0.1", 6000);

    /// <summary>
    /// The host advertised to peers. Null uses the host of <see cref="Raft"/>, or the machine name if that is a wildcard address.
    /// </summary>
    public string? RaftAdvertisedHost { get; init; }

    /// <summary>The display name. Null means <c>node-ID</c>.</summary>
    public string? NodeName { get; init; }

    /// <summary>The node's zone, or null.</summary>
    public string? Rack { get; init; }

    /// <summary>The peer address of an existing member through which this node joins the cluster.</summary>
    public PeerAddress? Join { get; init; }

    /// <summary>The initial members, in the same order on every node. The first one bootstraps the cluster.</summary>
    public ImmutableArray<PeerAddress> InitialPeers { get; init; } = [];

    /// <summary>True for an embedded broker whose data directory is deleted when it stops.</summary>
    public bool IsTemporary { get; init; }

    /// <summary>The PEM files for mutual TLS between nodes. Null disables peer TLS.</summary>
    public PeerTlsFiles? PeerTls { get; init; }

    /// <summary>The PEM files for the client and HTTP listeners. Null disables TLS on them.</summary>
    public PeerTlsFiles? ClientTls { get; init; }

    /// <summary>Whether plaintext clients are accepted although TLS is configured.</summary>
    public bool ClientTlsTakesPlain { get; init; }

    /// <summary>Maps the subjects of client certificates to users; null uses the common name.</summary>
    public ClientCertificateOptions? ClientCertificates { get; init; }

    /// <summary>Whether plaintext peer connections are accepted, and used as a fallback, although TLS is configured.</summary>
    public bool PeerTlsTakesPlain { get; init; }

    /// <summary>The name of the administrator whose password is <see cref="AdminPassword"/>.</summary>
    public string AdminUser { get; init; } = "admin";

    /// <summary>
    /// A node that bootstraps a cluster creates <see cref="AdminUser"/> with this password and requires logins. A node that joins
    /// authenticates with it.
    /// </summary>
    public string? AdminPassword { get; init; }

    /// <summary>Whether a node with <see cref="AdminPassword"/> serves a cluster that does not require logins.</summary>
    public bool AllowsOpenAccess { get; init; }

    /// <summary>Whether the node must not serve an open cluster.</summary>
    public bool RequiresLogins => AdminPassword is not null && !AllowsOpenAccess;

    /// <summary>The issuer of tokens that clients may log in with; null accepts none.</summary>
    public TokenOptions? Tokens { get; init; }

    /// <summary>Requires <see cref="Tokens"/>.</summary>
    public ConsoleSignInOptions? ConsoleSignIn { get; init; }

    /// <summary>Recovery mode for a lost password: loopback clients bypass authorization.</summary>
    public bool RecoversAccess { get; init; }

    /// <summary>The default replication factor. Used only when this node bootstraps a cluster.</summary>
    public int ReplicationFactor { get; init; } = TopicConfiguration.ReplicationFactorDefault;

    /// <summary>The default acknowledgement policy. Used only when this node bootstraps a cluster.</summary>
    public AckPolicy Acks { get; init; } = AckPolicy.Quorum;

    /// <summary>Configures the background checksum verification of sealed replicas.</summary>
    public ScrubOptions Scrub { get; init; } = ScrubOptions.Default;

    /// <summary>The maximum rate at which this node copies replicas from other nodes.</summary>
    public long RepairBytesPerSecond { get; init; } = SegmentPeers.RepairBytesPerSecond;

    /// <summary>The rate of disk balancing while this node is the metadata leader. Zero disables it.</summary>
    public long BalanceBytesPerSecond { get; init; } = BalanceBytesPerSecondDefault;

    /// <summary>The maximum rate at which log compaction reads records.</summary>
    public long CompactionBytesPerSecond { get; init; } = CompactionBytesPerSecondDefault;

    /// <summary>The memory limit of log compaction's key map. Null derives it from the heap limit.</summary>
    public long? CompactionMemoryBytes { get; init; }

    /// <summary>
    /// Configures tiered storage. The caller owns its object store. Null disables uploads to the object store and reads from it.
    /// </summary>
    public TierOptions? Tier { get; init; }

    /// <summary>When appends become durable.</summary>
    public FsyncSchedule Fsync { get; init; } = FsyncSchedule.SyncEach;

    /// <summary>The maximum size of a request frame's body, in bytes.</summary>
    public int FrameBytesMax { get; init; } = FrameLimits.BytesDefault;

    /// <summary>Kafka's <c>message.max.bytes</c>, which includes the 12 bytes of a batch's offset and length fields.</summary>
    public int BatchBytesMax => FrameBytesMax + 12;

    /// <summary>The memory budget of all client connections. Null derives it from the heap limit.</summary>
    public long? ClientMemoryBytes { get; init; }

    /// <summary>The memory budget of topics, groups, transactions and producers. Null derives it from the heap limit.</summary>
    public long? StateMemoryBytes { get; init; }

    /// <summary>The maximum number of concurrent client connections.</summary>
    public int ConnectionsMax { get; init; } = ConnectionsDefault;

    /// <summary>The idle timeout for a connection that has sent only part of a frame.</summary>
    public TimeSpan FrameIdleMax { get; init; } = FrameIdleDefault;

    /// <summary>The size of one journal file, in bytes.</summary>
    public long JournalFileBytes { get; init; } = LogOptions.JournalFileBytesDefault;

    /// <summary>The number of files that the journal (the write-ahead log) reuses in rotation.</summary>
    public int JournalFiles { get; init; } = LogOptions.JournalFileCountDefault;

    /// <summary>The journal's I/O backend. Null selects the best backend for <see cref="Fsync"/> on this system.</summary>
    public JournalBackend? JournalBackend { get; init; }

    /// <summary>False disables io_uring, regardless of <see cref="JournalBackend"/>.</summary>
    public bool MayUseIoUring { get; init; } = true;

    public PackCompression PackCompression { get; init; } = PackCompression.None;

    /// <summary>
    /// The record count at which a segment rolls over. It becomes the cluster default if this node bootstraps the cluster. With
    /// <see cref="IsSegmentEntriesSet"/>, it also overrides the cluster default for the segments that this node leads.
    /// </summary>
    public long SegmentEntriesMax { get; init; } = TopicConfiguration.SegmentEntriesDefault;

    /// <summary>True when <see cref="SegmentEntriesMax"/> was set for this node.</summary>
    public bool IsSegmentEntriesSet { get; init; }

    /// <summary>The interval between checks for segments that must roll over.</summary>
    public TimeSpan MonitorInterval { get; init; } = MonitorIntervalDefault;

    /// <summary>The failure timeout and the timeouts that follow it.</summary>
    public ClusterTimeouts Timeouts { get; init; } = ClusterTimeouts.Default;

    /// <summary>An optional file that receives the log in addition to the console.</summary>
    public string? LogFile { get; init; }

    public LogFormat LogFormat { get; init; } = LogFormat.Text;

    public LogLevels LogLevels { get; init; } = LogLevels.Default;

    /// <summary>Adds the OTLP exporter, or is null. The executable supplies it, so that the library does not need that package.</summary>
    public Action<MeterProviderBuilder>? AddOtlpExporter { get; init; }

    /// <summary>Fault injection hooks. Set only by <see cref="WalrusCluster"/>.</summary>
    public NodeFaults? Faults { get; init; }

    /// <summary>Non-fatal configuration problems, to be logged once logging is initialized.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>The flags that these options came from, for display.</summary>
    public IReadOnlyList<(string Name, string? Value, bool IsSet)> Settings { get; init; } = [];

    /// <summary>Omits the secrets.</summary>
    public override string ToString() => $"{nameof(NodeOptions)} {{ NodeId = {NodeId}, DataDirectory = {DataDirectory} }}";
}

/// <summary>The paths of a node's PEM files: its certificate chain, its private key and the trusted CA certificates.</summary>
internal sealed record PeerTlsFiles(string Certificate, string Key, string Authorities)
{
    /// <summary>Returns the paths within a directory that <c>walrus-cli certs</c> created.</summary>
    public static PeerTlsFiles In(string directory) =>
        new(Path.Combine(directory, "node.crt"), Path.Combine(directory, "node.key"), Path.Combine(directory, "ca.crt"));
}
