using Walrus.Broker.Configuration;
using Walrus.Peers;

namespace Walrus.Broker;

/// <summary>How a broker in this process runs.</summary>
public sealed record WalrusBrokerOptions
{
    /// <summary>The smallest journal file that holds the largest batch: a record may fill half of a file.</summary>
    private const long SmallJournalFileBytes = 2L * (Limits.BatchBytesMax + 4096);

    /// <summary>Where its data is, and stays. Null gives it a folder of its own that is deleted with it.</summary>
    public string? DataDirectory { get; init; }

    /// <summary>The port for clients at 127.0.0.1; 0 takes a free one.</summary>
    public int Port { get; init; }

    /// <summary>Its number among the nodes of a cluster, from 1; kept with the data.</summary>
    public long NodeId { get; init; } = 1;

    /// <summary>The <see cref="WalrusBroker.NodeAddress"/> of a node whose cluster it joins at its first start. Null begins a cluster.</summary>
    public string? Join { get; init; }

    /// <summary>Its port for other nodes; 0 takes a free one.</summary>
    public int NodePort { get; init; }

    /// <summary>
    /// The password of the user <c>admin</c>. A new cluster with a password requires logins, and each node that joins it needs the same
    /// password or its own certificate. Null allows anonymous access.
    /// </summary>
    public string? AdminPassword { get; init; }

    /// <summary>
    /// A folder with <c>ca.crt</c>, <c>node.crt</c> and <c>node.key</c>, as <c>walrus-cli certs</c> makes it: all ports speak TLS then. Null for plain
    /// connections.
    /// </summary>
    public string? CertificatesDirectory { get; init; }

    /// <summary>How long a Kafka consumer group without members waits for more than the first one. Kafka waits 3 s; tests need not.</summary>
    public TimeSpan FirstRebalanceDelay { get; init; } = TimeSpan.Zero;

    internal NodeOptions ToNodeOptions(string? ownDirectory)
    {
        PeerAddress member = default;
        if (Join is not null && !PeerAddress.TryParse(Join, out member))
        {
            throw new ArgumentException($"Join: '{Join}' is no address such as 127.0.0.1:6000.");
        }

        PeerTlsFiles? files = CertificatesDirectory is null ? null : PeerTlsFiles.In(CertificatesDirectory);
        return new NodeOptions
        {
            NodeId = new NodeId(NodeId),
            DataDirectory = ownDirectory ?? DataDirectory!,
            Client = new ListenAddress("127.0.0.1", Port),
            Raft = new ListenAddress("127.0.0.1", NodePort),
            Http = null,
            Join = Join is null ? null : member,
            JournalFileBytes = ownDirectory is null ? Limits.JournalFileBytesDefault : SmallJournalFileBytes,
            JournalFiles = ownDirectory is null ? Limits.JournalFilesDefault : Limits.JournalFilesMin,
            LogLevels = new LogLevels(Microsoft.Extensions.Logging.LogLevel.None, []),
            AdminPassword = AdminPassword,
            ClientTls = files,
            PeerTls = files,
            FirstRebalanceDelay = FirstRebalanceDelay,
            HandlesSignals = false,
        };
    }
}
