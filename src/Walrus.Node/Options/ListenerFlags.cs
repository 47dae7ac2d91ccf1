using System.CommandLine;
using Walrus.Broker.Configuration;
using Walrus.Cluster.Metadata;
using Walrus.Peers;

namespace Walrus.Node.Options;

/// <summary>The flags of named listeners. They use Kafka's syntax: <c>NAME://HOST:PORT</c>, repeated or separated by commas.</summary>
internal sealed class ListenerFlags
{
    /// <summary>The listener name by which <c>--advertised-listener</c> refers to the listener on <c>--kafka-port</c>.</summary>
    private const string KafkaPortName = "kafka";

    public Option<string[]> Bound { get; } = new("--listener")
    {
        HelpName = "NAME://HOST:PORT",
        Description = "An additional client listener. Use the same name on every node. Can be repeated.",
    };

    public Option<string[]> Advertised { get; } = new("--advertised-listener")
    {
        HelpName = "NAME://HOST:PORT",
        Description =
            "Address advertised for the --listener of this name (default: its bind address). The name 'kafka' refers to --kafka-port.",
    };

    /// <summary>Adds the listeners to <paramref name="options"/>, or returns a usage error.</summary>
    public OptionsOutcome Apply(ParseResult parsed, NodeOptions options)
    {
        Dictionary<string, NamedListener> listeners = new(StringComparer.Ordinal);
        foreach (string text in Values(parsed, Bound))
        {
            if (Parse(text) is not var (name, address))
            {
                return Malformed(Bound, text);
            }

            listeners[name] = new NamedListener(name, address);
        }

        foreach (string text in Values(parsed, Advertised))
        {
            if (Parse(text) is not (var name, { Host: not ("0.0.0.0" or "::") } address)
                || !PeerAddress.TryParse(address.ToString(), out PeerAddress advertised))
            {
                return Malformed(Advertised, text);
            }

            if (name == KafkaPortName
                && options.KafkaPort is { } port
                && listeners.TryAdd(name, new(name, options.Client with { Port = port })))
            {
                options = options with { KafkaPort = null };
            }

            if (!listeners.TryGetValue(name, out NamedListener? listener))
            {
                return new OptionsOutcome.UsageError(
                    $"{Advertised.Name}: no listener is named '{name}'. Add --listener {name}://HOST:PORT.");
            }

            listeners[name] = listener with { Advertised = advertised };
        }

        return Validate(options with { Listeners = [.. listeners.Values] });
    }

    /// <summary>Rejects listeners that share a port, because the broker identifies a connection's listener by its local port.</summary>
    private static OptionsOutcome Validate(NodeOptions options)
    {
        HashSet<int> ports = [options.Client.Port, options.KafkaPort ?? 0];
        if (options.Listeners.FirstOrDefault(listener => listener.Bind.Port != 0 && !ports.Add(listener.Bind.Port)) is { } clash)
        {
            return new OptionsOutcome.UsageError($"--listener: port {clash.Bind.Port} is used twice. Give '{clash.Name}' its own port.");
        }

        return options.Listeners.Length > AdvertisedListeners.CountMax
            ? new OptionsOutcome.UsageError($"--listener: a node can have at most {AdvertisedListeners.CountMax} named listeners.")
            : new OptionsOutcome.Run(options);
    }

    private static IEnumerable<string> Values(ParseResult parsed, Option<string[]> flag) =>
        (parsed.GetValue(flag) ?? []).SelectMany(static value => value.Split(',', StringSplitOptions.TrimEntries));

    /// <summary>Parses <c>NAME://HOST:PORT</c>. As in Kafka, names ignore case and an empty host means all interfaces.</summary>
    private static (string Name, ListenAddress Address)? Parse(string text)
    {
        if (text.Split("://") is not [var scheme, var address] || address.LastIndexOf(':') is not (>= 0 and var colon))
        {
            return null;
        }

        string name = scheme.ToLowerInvariant();
        return AdvertisedListeners.IsName(name)
            && FlagParsers.TryHost(colon == 0 ? "0.0.0.0" : address[..colon].Trim('[', ']'), out string host)
            && FlagParsers.TryPort(address[(colon + 1)..], out int port)
            ? (name, new ListenAddress(host, port))
            : null;
    }

    private static OptionsOutcome.UsageError Malformed(Option flag, string text) =>
        new($"{flag.Name}: '{text}' is not a valid NAME://HOST:PORT, such as external://localhost:19092.");
}
