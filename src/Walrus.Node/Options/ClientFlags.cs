using System.CommandLine;
using Walrus.Broker.Configuration;
using Walrus.Peers;
using static Walrus.Node.Options.FlagFactory;

namespace Walrus.Node.Options;

/// <summary>The flags of the client port, and the limits of what clients may use.</summary>
internal sealed class ClientFlags
{
    /// <summary>Maximum value of <c>--max-connections</c>.</summary>
    public const int ConnectionCountMax = 1_000_000;

    /// <summary>Minimum frame idle timeout.</summary>
    public static readonly TimeSpan FrameIdleMin = TimeSpan.FromMilliseconds(100);

    /// <summary>Maximum frame idle timeout.</summary>
    public static readonly TimeSpan FrameIdleMax = TimeSpan.FromHours(1);

    public Option<string> ClientHost { get; } = Host("--client-host", "Bind address for client connections.", "127.0.0.1");

    public Option<int> ClientPort { get; } =
        Port("--client-port", "Port for native and Kafka clients. 0 selects a free port.", 8080, "--port");

    public Option<string?> ClientAdvertiseHost { get; } =
        Flag<string?>(
            "--client-advertise-host",
            "HOST",
            "Host advertised to clients (default: --client-host).",
            null,
            HostRule,
            FlagParsers.TryHost!);

    public Option<PeerAddress?> ClientAdvertise { get; } = Flag<PeerAddress?>(
        "--client-advertise",
        "HOST:PORT",
        "Host and port advertised to clients, for use with port forwarding (default: --client-advertise-host and --client-port).",
        null,
        AddressRule,
        TryAddress);

    public Option<long> FrameBytesMax { get; } = Number(
        "--max-frame-bytes",
        "BYTES",
        "Maximum size of a native request or a Kafka record batch. A topic's max.message.bytes can raise it.",
        FrameLimits.BytesDefault,
        FrameLimits.BytesMin,
        FrameLimits.BytesMax);

    public Option<long> ConnectionsMax { get; } = Number(
        "--max-connections",
        "N",
        "Maximum number of concurrent client connections.",
        NodeOptions.ConnectionsDefault,
        1,
        ConnectionCountMax);

    public Option<TimeSpan> FrameIdle { get; } = Flag(
        "--idle-frame-timeout", "TIME", "Closes a connection that stalls for this long in the middle of a request.",
        NodeOptions.FrameIdleDefault, "a time from 100ms to 60m such as 30s", TryFrameIdle);

    public Option<OnOff> SocketThreads { get; } = Switch(
        "--socket-threads", "Serves sockets on the node's own threads, on Linux x64. With off, the .NET thread pool serves them.");

    public Option<long> ClientMemoryBytes { get; } = Number(
        "--client-memory-bytes",
        "BYTES",
        "Memory budget for all client requests and responses. 0 means an eighth of the heap limit.",
        0,
        0,
        1L << 40);

    public Option<long> StateMemoryBytes { get; } = Number(
        "--state-memory-bytes",
        "BYTES",
        "Memory budget for topics, groups, transactions and producers. 0 means half of the heap limit.",
        0,
        0,
        1L << 40);

    public NodeOptions Apply(ParseResult parsed, NodeOptions options) => options with
    {
        Client = new ListenAddress(parsed.GetValue(ClientHost)!, parsed.GetValue(ClientPort)),
        ClientAdvertisedHost = parsed.GetValue(ClientAdvertiseHost),
        ClientAdvertised = parsed.GetValue(ClientAdvertise),
        HasSocketThreads = parsed.GetValue(SocketThreads) == OnOff.On,
        FrameBytesMax = (int)parsed.GetValue(FrameBytesMax),
        ConnectionsMax = (int)parsed.GetValue(ConnectionsMax),
        ClientMemoryBytes = parsed.GetValue(ClientMemoryBytes) is > 0 and var memory ? memory : null,
        StateMemoryBytes = parsed.GetValue(StateMemoryBytes) is > 0 and var state ? state : null,
        FrameIdleMax = parsed.GetValue(FrameIdle),
    };

    private static bool TryFrameIdle(string text, out TimeSpan idle) =>
        FlagParsers.TryDuration(text, FrameIdleMin, FrameIdleMax, out idle);
}
