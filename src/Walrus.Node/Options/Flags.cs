using System.CommandLine;
using System.CommandLine.Parsing;
using Walrus.Broker.Configuration;
using Walrus.Cluster;
using Walrus.Peers;
using Walrus.Storage;

namespace Walrus.Node.Options;

/// <summary>What a switch says. Not a <see cref="bool"/>, for which the command line's parser takes no other words than <c>true</c> and <c>false</c>.</summary>
internal enum OnOff
{
    /// <summary><c>off</c></summary>
    Off,

    /// <summary><c>on</c></summary>
    On,
}

/// <summary>The flags of <c>walrus</c>, each with its default, its rule and its help line.</summary>
internal sealed class Flags
{
    private delegate bool TryParse<T>(string text, out T value);

    public Option<long> NodeId { get; } = Flag("--node-id", "N", "This node's number, from 1.", 1L, "a whole number from 1", TryNodeId);

    public Option<string?> DataDirectory { get; } = OptionalPath("--data-dir", "The directory of the store (default ./data, or WALRUS_DATA_DIR).");

    public Option<int> RaftPort { get; } = Port("--raft-port", "The port for other nodes; 0 takes a free one.", 6000);

    public Option<string> RaftHost { get; } = Host("--raft-host", "The address for other nodes.", "127.0.0.1");

    public Option<string?> RaftAdvertiseHost { get; } =
        Flag<string?>("--raft-advertise-host", "HOST", "The address that other nodes are told (default: --raft-host).", null, HostRule, FlagParsers.TryHost!);

    public Option<string?> NodeName { get; } = Flag<string?>(
        "--node-name", "NAME", "How people call this node (default: node-N).", null,
        $"1 to {Limits.NodeNameCharsMax} printable characters without spaces", TryNodeName);

    public Option<string?> ClientAdvertiseHost { get; } =
        Flag<string?>("--client-advertise-host", "HOST", "The address for clients that other nodes are told (default: --client-host).", null, HostRule, FlagParsers.TryHost!);

    public Option<PeerAddress?> ClientAdvertise { get; } = Flag<PeerAddress?>(
        "--client-advertise", "HOST:PORT", "The address that clients are told, where a port is forwarded (default: --client-advertise-host and --client-port).", null, AddressRule, TryAddress);

    public ListenerFlags Listeners { get; } = new();

    public Option<OnOff> Kafka { get; } = Switch("--kafka", "Whether the port for clients speaks Kafka, too.");

    public Option<OnOff> KafkaCreateTopics { get; } = Switch("--kafka-create-topics", "Whether a topic is made when a Kafka producer asks for one that is not there.");

    public Option<long> KafkaPartitions { get; } = Number(
        "--kafka-partitions", "N", "Partitions of a topic that a Kafka client makes without saying how many.", 1, 1, Limits.TopicPartitionsMax);

    public Option<int?> KafkaPort { get; } = Flag<int?>(
        "--kafka-port", "PORT", "One more port for clients, such as 9092; 0 takes a free one (default: none).", null, $"a port from 0 to {FlagParsers.PortMax}", TryOptionalPort);

    public Option<long> ReplicationFactor { get; } = Number(
        "--replication-factor", "N", "Copies of each segment, in a cluster that this node founds; fewer while there are fewer nodes.",
        Limits.ReplicationFactorDefault, 1, Limits.ReplicationFactorMax);

    public Option<AckPolicy> Acks { get; } = Flag(
        "--acks", "none|leader|quorum", "When an entry is acknowledged, in a cluster that this node founds.", AckPolicy.Quorum, "none, leader or quorum", TryAcks);

    public Option<string?> PeerCertificate { get; } = OptionalPath("--peer-cert", "This node's certificate for TLS between nodes (PEM); with --peer-key and --peer-ca.");

    public Option<string?> PeerKey { get; } = OptionalPath("--peer-key", "Its private key (PEM).");

    public Option<string?> PeerAuthorities { get; } = OptionalPath("--peer-ca", "The authorities whose certificates other nodes must have (PEM).");

    public Option<string?> CertificatesDirectory { get; } = OptionalPath(
        "--certs-dir", "A folder with ca.crt, node.crt and node.key, as walrus-cli certs makes it: all ports speak TLS.");

    public Option<OnOff> ClientTlsTakesPlain { get; } = TakesPlain("--client-tls", "Whether clients may come without TLS, too: accept, while a cluster changes over; require.");

    public Option<ClientCertificateOptions?> ClientCertificateRules { get; } = Flag<ClientCertificateOptions?>(
        "--client-cert-rules", "RULES",
        "Maps client certificates to users, like Kafka's ssl.principal.mapping.rules (default: every subject maps to its common name).",
        null, "NONE, or a list of DEFAULT and rules such as RULE:CN=([^,]+),O=Acme/$1/", ClientCertificateOptions.TryParse);

    public Option<OnOff> PeerTlsTakesPlain { get; } = TakesPlain("--peer-tls", "The same for other nodes.");

    public Option<string?> AdminPasswordFile { get; } = OptionalPath(
        "--admin-password-file",
        "A file with the administrator's password (or set WALRUS_ADMIN_PASSWORD). A new cluster then requires logins. "
            + "A joining node authenticates with it.");

    public Option<string?> AdminUser { get; } = Flag<string?>(
        "--admin-user", "NAME", "The administrator to whom that password belongs.", "admin", "a user name", TryNotEmpty);

    public Option<Uri?> TokenIssuer { get; } = Flag<Uri?>(
        "--token-issuer", "URL", "Clients may log in with tokens (JWT) of the service at this address, whose OpenID Connect document names its keys.",
        null, "an address such as https://login.example; only one on this machine may do without https", TryIssuer);

    public Option<string?> TokenAudience { get; } = Flag<string?>("--token-audience", "NAME", "The audience that a token must name.", "walrus", "a name", TryNotEmpty);

    public Option<string?> TokenUserClaim { get; } = Flag<string?>("--token-user-claim", "CLAIM", "The part of a token that names the user.", "sub", "the name of a claim", TryNotEmpty);

    public Option<string?> TokenKeys { get; } = OptionalPath("--token-keys", "A JSON Web Key Set with the issuer's keys, for a node that cannot reach it.");

    public Option<bool> RecoverAccess { get; } = new("--recover-access") { Description = "Clients of this machine may do everything until the next start: to make an administrator when no password is known." };

    public Option<int> ClientPort { get; } = Port("--client-port", "The port for clients; 0 takes a free one.", 8080, "--port");

    public Option<string> ClientHost { get; } = Host("--client-host", "The address for clients.", "127.0.0.1");

    public Option<int> HttpPort { get; } = Port("--http-port", "The port for the web console, /healthz, /readyz and /metrics; 0 takes a free one.", 8081);

    public Option<string> HttpHost { get; } = Host("--http-host", "The address for health, metrics and the console.", "127.0.0.1");

    public Option<ConsoleMode?> Console { get; } = Flag<ConsoleMode?>(
        "--console", "on|read-only|off", "Whether the port for health and metrics serves the web console. Given, it is served to other machines also while access is open (default on, for this machine).",
        null, "on, read-only or off", TryConsole);

    public Option<bool> NoHttp { get; } = new("--no-http") { Description = "No listener for health, metrics and the console." };

    public Option<FsyncSchedule> Fsync { get; } = Flag(
        "--fsync", "each|none|INTERVAL", "When appends become durable: each, none, or an interval such as 200ms.",
        FsyncSchedule.SyncEach, "each, none, or an interval from 1ms to 3600s such as 200ms", FsyncSchedule.TryParse);

    public Option<long> FrameBytesMax { get; } = Number(
        "--max-frame-bytes", "BYTES", "The longest client frame.", Limits.FrameBytesDefault, Limits.FrameBytesMin, Limits.FrameBytesMax);

    public Option<long> ConnectionsMax { get; } = Number(
        "--max-connections", "N", "Client connections at once.", Limits.ConnectionsDefault, 1, Limits.ConnectionsMax);

    public Option<long> ClientMemoryBytes { get; } = Number(
        "--client-memory-bytes", "BYTES", "Memory for the requests and responses of all clients. 0 is an eighth of the heap limit.", 0, 0, 1L << 40);

    public Option<TimeSpan> FrameIdle { get; } = Flag(
        "--idle-frame-timeout", "TIME", "Closes a connection that stands still in the middle of a frame for so long.",
        Limits.FrameIdleDefault, "a time from 100ms to 60m such as 30s", TryFrameIdle);

    public Option<long> JournalFileBytes { get; } = Flag(
        "--journal-file-bytes", "BYTES", "Bytes of one journal file, a multiple of 4096.", Limits.JournalFileBytesDefault,
        $"a multiple of 4096 from {Limits.JournalFileBytesMin} to {Limits.JournalFileBytesMax}", TryJournalFileBytes);

    public Option<long> JournalFiles { get; } = Number(
        "--journal-files", "N", "Files in the journal ring.", Limits.JournalFilesDefault, Limits.JournalFilesMin, Limits.JournalFilesMax);

    public Option<BackendChoice> JournalBackend { get; } = Flag(
        "--journal-backend", "auto|mapped|mapped-reads|positioned|io-uring",
        "How the journal is written and read; auto takes what is best for --fsync here.",
        default, "auto, mapped, mapped-reads, positioned or io-uring", (string text, out BackendChoice choice) => BackendChoice.TryParse(text, out choice));

    public Option<PackCompression?> PackCompression { get; } = Flag<PackCompression?>(
        "--pack-compression", "none|auto|CODEC[:LEVEL]", "What compresses packs: none, auto, or zstd, lz4, gzip or brotli (default none, or WALRUS_PACK_COMPRESSION).",
        null, PackCompressionRule, Storage.PackCompression.TryParse!);

    public Option<string?> LogFile { get; } = OptionalPath("--log-file", "Writes every log line to this file as well (appends).");

    public Option<LogFormat> LogFormat { get; } = Flag(
        "--log-format", "text|json", "The form of the log lines on stderr.", Broker.Configuration.LogFormat.Text, "text or json", TryLogFormat);

    public Option<PeerAddress?> Join { get; } = Flag<PeerAddress?>(
        "--join", "HOST:PORT", "The address for nodes of a member: joins its cluster at the first start.", null, AddressRule, TryAddress);

    public Option<PeerAddress[]> InitialPeers { get; } = new("--initial-peer")
    {
        HelpName = "HOST:PORT",
        Description = "A first member; give the same list on each of them. The first founds the cluster, the others join.",
        CustomParser = ParseAddresses,
    };

    public Option<long> ScrubRate { get; } = Number(
        "--scrub-rate", "BYTES", "Bytes a second of sealed segments that are read against their checksums in the background; 0 turns it off.",
        Limits.ScrubBytesPerSecondDefault, 0, Limits.ScrubBytesPerSecondMax);

    public Option<TimeSpan> ScrubEvery { get; } = Flag(
        "--scrub-every", "TIME", "Time from one round over all of them to the next.", Limits.ScrubEveryDefault, "a time from 100ms to 366d such as 12h", TryScrubEvery);

    public Option<bool> Version { get; } = new("--version") { Description = "Prints the version and ends." };

    /// <summary>What <see cref="Storage.PackCompression.TryParse"/> takes.</summary>
    internal const string PackCompressionRule = "none, auto, or zstd (1 to 19), lz4 (0 to 12), gzip (1 to 9) or brotli (0 to 11), such as zstd or zstd:3";

    private const string AddressRule = "an address such as 10.0.0.1:6000";

    private const string HostRule = "a host name or an IP address";

    public IEnumerable<Option> All =>
    [
        NodeId, DataDirectory, ClientHost, ClientPort, HttpHost, HttpPort, NoHttp, Console, Fsync, FrameBytesMax, ConnectionsMax, FrameIdle,
        JournalFileBytes, JournalFiles, PackCompression, JournalBackend, LogFile, LogFormat, NodeName, RaftHost, RaftPort, RaftAdvertiseHost, ClientAdvertiseHost, ClientAdvertise, Kafka, KafkaPort, KafkaCreateTopics, KafkaPartitions, Join, InitialPeers,
        Listeners.Bound, Listeners.Advertised, AdminUser, ClientMemoryBytes,
        ReplicationFactor, Acks, ScrubRate, ScrubEvery, PeerCertificate, PeerKey, PeerAuthorities, CertificatesDirectory,
        ClientTlsTakesPlain, ClientCertificateRules, PeerTlsTakesPlain, AdminPasswordFile, TokenIssuer, TokenAudience, TokenUserClaim,
        TokenKeys, RecoverAccess, Version,
    ];

    private static bool TryNodeId(string text, out long id) =>
        FlagParsers.TryNumber(text, 1, Limits.NodeIdMax, out id);

    private static Option<OnOff> Switch(string name, string description) => Flag(name, "on|off", description, OnOff.On, "on or off", TrySwitch);

    private static bool TrySwitch(string text, out OnOff value)
    {
        value = text == "on" ? OnOff.On : OnOff.Off;
        return text is "on" or "off";
    }

    /// <summary>Not of the type bool, whose flags take no other words than true and false.</summary>
    private static Option<OnOff> TakesPlain(string name, string description) => Flag(name, "accept|require", description, OnOff.Off, "accept or require", static (string text, out OnOff takesPlain) =>
    {
        takesPlain = text == "accept" ? OnOff.On : OnOff.Off;
        return text is "accept" or "require";
    });

    private static bool TryIssuer(string text, out Uri? issuer) =>
        Uri.TryCreate(text, UriKind.Absolute, out issuer) && (issuer.Scheme == Uri.UriSchemeHttps || (issuer.Scheme == Uri.UriSchemeHttp && issuer.IsLoopback));

    private static bool TryOptionalPort(string text, out int? port)
    {
        bool isPort = FlagParsers.TryPort(text, out int parsed);
        port = parsed;
        return isPort;
    }

    private static bool TryScrubEvery(string text, out TimeSpan every) =>
        FlagParsers.TryDuration(text, Limits.ScrubEveryMin, Limits.ScrubEveryMax, out every);

    private static bool TryFrameIdle(string text, out TimeSpan idle) =>
        FlagParsers.TryDuration(text, Limits.FrameIdleMin, Limits.FrameIdleMax, out idle);

    private static bool TryJournalFileBytes(string text, out long bytes) =>
        FlagParsers.TryNumber(text, Limits.JournalFileBytesMin, Limits.JournalFileBytesMax, out bytes) && bytes % 4096 == 0;

    private static bool TryConsole(string text, out ConsoleMode? mode)
    {
        mode = text switch { "on" => ConsoleMode.On, "read-only" => ConsoleMode.ReadOnly, _ => ConsoleMode.Off };
        return text is "on" or "read-only" or "off";
    }

    private static bool TryLogFormat(string text, out LogFormat format)
    {
        format = text == "json" ? Broker.Configuration.LogFormat.Json : Broker.Configuration.LogFormat.Text;
        return text is "json" or "text";
    }

    private static bool TryNodeName(string text, out string? name)
    {
        name = text;
        return NodeMetadata.IsName(text);
    }

    private static bool TryAcks(string text, out AckPolicy acks)
    {
        acks = text switch { "none" => AckPolicy.None, "leader" => AckPolicy.Leader, _ => AckPolicy.Quorum };
        return text is "none" or "leader" or "quorum";
    }

    private static bool TryAddress(string text, out PeerAddress? address)
    {
        bool isAddress = PeerAddress.TryParse(text, out PeerAddress parsed);
        address = parsed;
        return isAddress;
    }

    private static PeerAddress[] ParseAddresses(ArgumentResult result)
    {
        List<PeerAddress> addresses = [];
        foreach (Token token in result.Tokens)
        {
            if (!PeerAddress.TryParse(token.Value, out PeerAddress address))
            {
                result.AddError($"--initial-peer: '{token.Value}' is not {AddressRule}.");
                return [];
            }

            addresses.Add(address);
        }

        return [.. addresses];
    }

    private static bool TryNotEmpty(string text, out string? value)
    {
        value = text;
        return !string.IsNullOrWhiteSpace(text) && !text.Contains('\0', StringComparison.Ordinal);
    }

    private static Option<int> Port(string name, string description, int fallback, params string[] aliases) =>
        Flag(name, "PORT", description, fallback, $"a port from 0 to {FlagParsers.PortMax}", FlagParsers.TryPort, aliases);

    private static Option<string> Host(string name, string description, string fallback) =>
        Flag(name, "HOST", description, fallback, HostRule, FlagParsers.TryHost);

    private static Option<string?> OptionalPath(string name, string description) =>
        Flag<string?>(name, "PATH", description, null, "a path", TryNotEmpty);

    private static Option<long> Number(string name, string value, string description, long fallback, long min, long max) => Flag(
        name, value, description, fallback, $"a whole number from {min} to {max}",
        (string text, out long number) => FlagParsers.TryNumber(text, min, max, out number));

    /// <summary>A flag with a value. Given several times, the last one holds, so that a container's entry point can be extended.</summary>
    private static Option<T> Flag<T>(string name, string value, string description, T fallback, string rule, TryParse<T> parse, params string[] aliases) => new(name, aliases)
    {
        Arity = ArgumentArity.OneOrMore,
        HelpName = value,
        Description = description,
        DefaultValueFactory = _ => fallback,
        CustomParser = result =>
        {
            Token token = result.Tokens[^1];
            if (parse(token.Value, out T parsed))
            {
                return parsed;
            }

            result.AddError($"{name}: '{token.Value}' is not {rule}.");
            return fallback;
        },
    };
}
