using System.Collections.Immutable;
using Walrus.Broker.Faults;
using Walrus.Cluster;
using Walrus.Peers;
using Walrus.Storage;

namespace Walrus.Broker.Configuration;

/// <summary>Everything that the command line and the environment decide about a node. Checked: a value in here is usable.</summary>
internal sealed record NodeOptions
{
    /// <summary>This node's number.</summary>
    public NodeId NodeId { get; init; } = new(1);

    /// <summary>The store's directory, before the instance key is applied.</summary>
    public string DataDirectory { get; init; } = "./data";

    /// <summary>Scopes the store to a directory of its own below <see cref="DataDirectory"/>; null means no scope.</summary>
    public string? InstanceKey { get; init; }

    /// <summary>Where clients connect.</summary>
    public ListenAddress Client { get; init; } = new("127.0.0.1", 8080);

    /// <summary>Where health and metrics are served; null means not at all.</summary>
    public ListenAddress? Http { get; init; } = new("127.0.0.1", 8081);

    /// <summary>Whether <see cref="Http"/> serves the web console.</summary>
    public ConsoleMode Console { get; init; } = ConsoleMode.On;

    /// <summary>True when <see cref="Console"/> was set explicitly: then it is served to other machines also while access is open.</summary>
    public bool IsConsoleSet { get; init; }

    /// <summary>
    /// The host name or address that other nodes are told for clients; null means <see cref="Client"/>'s own, or that for nodes when that is no single address.
    /// </summary>
    public string? ClientAdvertisedHost { get; init; }

    /// <summary>
    /// The address that clients are told, where it is another one than they listen at here: behind a forwarded port. Null means the host and port of
    /// <see cref="Client"/>.
    /// </summary>
    public PeerAddress? ClientAdvertised { get; init; }

    /// <summary>One more port for clients, at the same address as <see cref="Client"/>; null means none.</summary>
    public int? KafkaPort { get; init; }

    /// <summary>Additional client listeners, with unique names and ports.</summary>
    public ImmutableArray<NamedListener> Listeners { get; init; } = [];

    /// <summary>Clients may speak the Kafka protocol.</summary>
    public bool SpeaksKafka { get; init; } = true;

    /// <summary>A topic is made when a Kafka producer asks for one that is not there.</summary>
    public bool CreatesTopics { get; init; } = true;

    /// <summary>Partitions of a topic that a Kafka client makes without saying how many.</summary>
    public int KafkaPartitions { get; init; } = 1;

    /// <summary>How long a Kafka consumer group without members waits for more than the first one.</summary>
    public TimeSpan FirstRebalanceDelay { get; init; } = Walrus.Kafka.KafkaLimits.FirstRebalanceDelay;

    /// <summary>SIGTERM, SIGINT and SIGQUIT stop the node in order, and SIGHUP is answered.</summary>
    public bool HandlesSignals { get; init; } = true;

    /// <summary>SIGHUP stops the node, too: it was started in a terminal, which is gone then. Otherwise files are opened anew.</summary>
    public bool StopsAtHangUp { get; init; }

    /// <summary>Where other nodes connect.</summary>
    public ListenAddress Raft { get; init; } = new("127.0.0.1", 6000);

    /// <summary>
    /// The host name or address that other nodes are told; null means <see cref="Raft"/>'s own, or this machine's name when that is no single address.
    /// </summary>
    public string? RaftAdvertisedHost { get; init; }

    /// <summary>How people call this node; null means <c>node-</c> and its number.</summary>
    public string? NodeName { get; init; }

    /// <summary>A member that takes this node into its cluster; null means that there is none yet.</summary>
    public PeerAddress? Join { get; init; }

    /// <summary>The first members, the same list in the same order on each of them; the first one founds the cluster.</summary>
    public ImmutableArray<PeerAddress> InitialPeers { get; init; } = [];

    /// <summary>Certificate, key and authorities for mutual TLS between nodes, as PEM files; null means plain connections.</summary>
    public PeerTlsFiles? PeerTls { get; init; }

    /// <summary>The same for the ports for clients and for HTTP; null means that these speak no TLS.</summary>
    public PeerTlsFiles? ClientTls { get; init; }

    /// <summary>Clients may come without TLS, too.</summary>
    public bool ClientTlsTakesPlain { get; init; }

    /// <summary>Maps the subjects of client certificates to users; null uses the common name.</summary>
    public ClientCertificateOptions? ClientCertificates { get; init; }

    /// <summary>Nodes may come without TLS, too, and are dialled without it when they do not understand it.</summary>
    public bool PeerTlsTakesPlain { get; init; }

    /// <summary>The administrator to whom <see cref="AdminPassword"/> belongs.</summary>
    public string AdminUser { get; init; } = "admin";

    /// <summary>
    /// A node that bootstraps a cluster creates <see cref="AdminUser"/> with this password and requires logins. A node that joins
    /// authenticates with it.
    /// </summary>
    public string? AdminPassword { get; init; }

    /// <summary>The issuer of tokens that clients may log in with; null accepts none.</summary>
    public TokenOptions? Tokens { get; init; }

    /// <summary>Clients of this machine may do everything, whatever is granted: the way back for an operator without a password.</summary>
    public bool RecoversAccess { get; init; }

    /// <summary>Copies of each segment, where the node founds a cluster.</summary>
    public int ReplicationFactor { get; init; } = Limits.ReplicationFactorDefault;

    /// <summary>When appends are acknowledged, where the node founds a cluster.</summary>
    public AckPolicy Acks { get; init; } = AckPolicy.Quorum;

    /// <summary>How sealed copies are read against their checksums.</summary>
    public ScrubOptions Scrub { get; init; } = ScrubOptions.Default;

    /// <summary>When appends become durable.</summary>
    public FsyncSchedule Fsync { get; init; } = FsyncSchedule.SyncEach;

    /// <summary>Bytes of the longest frame body that is accepted.</summary>
    public int FrameBytesMax { get; init; } = Limits.FrameBytesDefault;

    /// <summary>The memory budget of all client connections. Null derives it from the heap limit.</summary>
    public long? ClientMemoryBytes { get; init; }

    /// <summary>Connections served at once; one more is refused with an answer.</summary>
    public int ConnectionsMax { get; init; } = Limits.ConnectionsDefault;

    /// <summary>How long a connection may stand still in the middle of a frame.</summary>
    public TimeSpan FrameIdleMax { get; init; } = Limits.FrameIdleDefault;

    /// <summary>Bytes of one journal file.</summary>
    public long JournalFileBytes { get; init; } = Limits.JournalFileBytesDefault;

    /// <summary>Files in the journal ring.</summary>
    public int JournalFiles { get; init; } = Limits.JournalFilesDefault;

    /// <summary>How the journal is written and read; null takes what is best for <see cref="Fsync"/> on this system.</summary>
    public JournalBackend? JournalBackend { get; init; }

    /// <summary>False keeps the store from using io_uring, whatever <see cref="JournalBackend"/> says.</summary>
    public bool MayUseIoUring { get; init; } = true;

    /// <summary>Whether packs are compressed.</summary>
    public PackCompression PackCompression { get; init; } = PackCompression.None;

    /// <summary>
    /// A segment with at least this many entries is rolled over at the monitor's next look: the default of a cluster that this node founds, and, where
    /// <see cref="IsSegmentEntriesSet"/>, what holds for the segments that it leads in place of the cluster's default.
    /// </summary>
    public long SegmentEntriesMax { get; init; } = Limits.SegmentEntriesDefault;

    /// <summary>True when <see cref="SegmentEntriesMax"/> was set for this node.</summary>
    public bool IsSegmentEntriesSet { get; init; }

    /// <summary>Time between two looks of the rollover monitor.</summary>
    public TimeSpan MonitorInterval { get; init; } = Limits.MonitorIntervalDefault;

    /// <summary>A file that gets every log line as well; null means none.</summary>
    public string? LogFile { get; init; }

    /// <summary>The form of the log lines.</summary>
    public LogFormat LogFormat { get; init; } = LogFormat.Text;

    /// <summary>Which log lines are written.</summary>
    public LogLevels LogLevels { get; init; } = LogLevels.Default;

    /// <summary>Metrics and traces go out over OTLP as well; the SDK reads the other <c>OTEL_*</c> variables itself.</summary>
    public bool ExportsOtlp { get; init; }

    /// <summary>What a <see cref="WalrusCluster"/> does to the node; null for all others.</summary>
    public NodeFaults? Faults { get; init; }

    /// <summary>What was wrong but not fatal, one sentence each, to be logged once logging stands.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];
}

/// <summary>The files of mutual TLS between nodes.</summary>
/// <param name="Certificate">The node's own certificate, with what leads to an authority.</param>
/// <param name="Key">Its private key.</param>
/// <param name="Authorities">The authorities that it trusts to name nodes.</param>
internal sealed record PeerTlsFiles(string Certificate, string Key, string Authorities)
{
    /// <summary>Those of a folder as <c>walrus-cli certs</c> makes it.</summary>
    public static PeerTlsFiles In(string directory) => new(Path.Combine(directory, "node.crt"), Path.Combine(directory, "node.key"), Path.Combine(directory, "ca.crt"));
}
