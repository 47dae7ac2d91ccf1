using System.CommandLine;
using Walrus.Broker.Configuration;
using static Walrus.Node.Options.FlagFactory;

namespace Walrus.Node.Options;

/// <summary>All command-line flags, in groups. The configuration reference is generated from them.</summary>
internal sealed class Flags
{
    public Option<string?> ConfigFile { get; } =
        OptionalPath("--config", "Configuration file with lines such as client-port = 9092. Flags and environment variables override it.");

    public Option<bool> Container { get; } = new("--container")
    {
        Description = "Changes the defaults to those of the image: data in /data, and all ports bound to 0.0.0.0.",
    };

    public Option<string?> StatusFile { get; } = OptionalPath(
        "--status-file", "Writes the node's readiness and address to this file every second, for the image's health check and walrus-cli.");

    public Option<string?> LogFile { get; } = OptionalPath("--log-file", "Appends the log to this file, in addition to stderr.");

    public Option<LogFormat> LogFormat { get; } = Flag(
        "--log-format", "text|json", "Format of the log output.", Broker.Configuration.LogFormat.Text, "text or json", TryLogFormat);

    public Option<string?> AdminUser { get; } = Flag<string?>(
        "--admin-user", "NAME", "Name of the administrator for --admin-password-file.", "admin", "a user name", TryNotEmpty);

    public Option<string?> AdminPasswordFile { get; } = OptionalPath(
        "--admin-password-file",
        "A file with the administrator's password (or set WALRUS_ADMIN_PASSWORD). A new cluster then requires logins. "
            + "A joining node authenticates with it. In an open cluster, the node does not start.");

    public Option<bool> AllowOpenAccess { get; } = new("--allow-open-access")
    {
        Description = "Lets a node with an administrator's password start although its existing cluster does not require logins.",
    };

    public Option<bool> RecoverAccess { get; } = new("--recover-access")
    {
        Description =
            "Gives native and HTTP clients on localhost full access for this run. Use it to replace a lost administrator password.",
    };

    public Option<bool> Version { get; } = new("--version") { Description = "Prints the version and exits." };

    public ClientFlags Clients { get; } = new();

    public KafkaFlags Kafka { get; } = new();

    public HttpFlags Http { get; } = new();

    public StorageFlags Storage { get; } = new();

    public ClusterFlags Cluster { get; } = new();

    public TlsFlags Tls { get; } = new();

    public ListenerFlags Listeners { get; } = new();

    public TokenFlags Tokens { get; } = new();

    public TierFlags Tier { get; } = new();

    public BackgroundFlags Background { get; } = new();

    /// <summary>The flags without which a node is less protected.</summary>
    public Option[] Security =>
    [
        Tls.PeerCertificate, Tls.PeerKey, Tls.PeerAuthorities, Tls.CertificatesDirectory, Tls.ClientCertificateRules,
        AdminPasswordFile, .. Tokens.Security,
        Http.Console, Http.SchemaRegistry,
    ];

    /// <summary>Every flag, in the order of the help text.</summary>
    public IEnumerable<Option> All =>
    [
        ConfigFile, Container, StatusFile,
        Cluster.NodeId,
        Storage.DataDirectory,
        Clients.ClientHost, Clients.ClientPort,
        Http.HttpHost, Http.HttpPort, Http.HttpAllowedHosts, Http.HttpTrustedProxies, Http.NoHttp, Http.Console, Http.SchemaRegistry,
        Storage.Fsync,
        Clients.FrameBytesMax, Clients.ConnectionsMax, Clients.FrameIdle, Clients.SocketThreads,
        Storage.JournalFileBytes, Storage.JournalFiles, Storage.PackCompression, Storage.JournalBackend,
        LogFile, LogFormat,
        Cluster.NodeName, Cluster.Rack, Cluster.RaftHost, Cluster.RaftPort, Cluster.RaftAdvertiseHost,
        Clients.ClientAdvertiseHost, Clients.ClientAdvertise,
        Kafka.Enabled, Kafka.AdditionalPort, Kafka.CreateTopics, Kafka.Partitions, Kafka.RebalanceDelay, Kafka.TransactionTimeoutMax,
        Kafka.DisabledWorkarounds,
        Cluster.Join, Cluster.InitialPeers,
        Listeners.Bound, Listeners.Advertised,
        AdminUser,
        Clients.ClientMemoryBytes, Clients.StateMemoryBytes,
        Cluster.ReplicationFactor, Cluster.Acks, Cluster.FailureTimeout,
        .. Background.All,
        Tls.PeerCertificate, Tls.PeerKey, Tls.PeerAuthorities, Tls.CertificatesDirectory, Tls.ClientTlsMode, Tls.ClientCertificateRules,
        Tls.PeerTlsMode,
        AdminPasswordFile, AllowOpenAccess, .. Tokens.All, .. Tier.All, RecoverAccess, Version,
    ];

    /// <summary>Applies the groups that need no further validation. Their values override those in <paramref name="options"/>.</summary>
    public NodeOptions Apply(ParseResult parsed, NodeOptions options)
    {
        options = Clients.Apply(parsed, options);
        options = Kafka.Apply(parsed, options);
        options = Http.Apply(parsed, options);
        options = Storage.Apply(parsed, options);
        options = Cluster.Apply(parsed, options);
        options = Tls.Apply(parsed, options);
        return options with
        {
            StatusFile = parsed.GetValue(StatusFile),
            LogFile = parsed.GetValue(LogFile),
            LogFormat = parsed.GetValue(LogFormat),
        };
    }

    private static bool TryLogFormat(string text, out LogFormat format)
    {
        format = text == "json" ? Broker.Configuration.LogFormat.Json : Broker.Configuration.LogFormat.Text;
        return text is "json" or "text";
    }
}
