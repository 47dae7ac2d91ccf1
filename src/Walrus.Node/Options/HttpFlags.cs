using System.CommandLine;
using System.CommandLine.Parsing;
using System.Net;
using Walrus.Broker.Configuration;
using static Walrus.Node.Options.FlagFactory;

namespace Walrus.Node.Options;

/// <summary>The flags of the HTTP port, the web console and the schema registry.</summary>
internal sealed class HttpFlags
{
    public Option<string> HttpHost { get; } =
        Host("--http-host", "Bind address for the web console, the schema registry, health checks and metrics.", "127.0.0.1");

    public Option<int> HttpPort { get; } =
        Port("--http-port", "Port for the web console, the schema registry, /healthz, /readyz and /metrics. 0 selects a free port.", 8081);

    public Option<string[]> HttpAllowedHosts { get; } = new("--http-allowed-host")
    {
        HelpName = "HOST,...",
        Description = "Host names that the console, the registry and /metrics accept besides the advertised ones. Can be repeated.",
        CustomParser = ParseAllowedHosts,
    };

    public Option<IPNetwork[]> HttpTrustedProxies { get; } = new("--http-trusted-proxy")
    {
        HelpName = "CIDR,...",
        Description = "Accepts HTTP logins without TLS from these addresses, such as a proxy that terminates TLS. Can be repeated.",
        CustomParser = ParseNetworks,
    };

    public Option<bool> NoHttp { get; } =
        new("--no-http") { Description = "Disables the web console, the schema registry, health checks and metrics." };

    public Option<ConsoleMode?> Console { get; } = Flag<ConsoleMode?>(
        "--console",
        "on|read-only|off",
        "Web console mode (default: on). Without authentication, remote hosts are served only if this flag is set explicitly.",
        null, "on, read-only or off", TryConsole);

    public Option<ConsoleMode?> SchemaRegistry { get; } = Flag<ConsoleMode?>(
        "--schema-registry",
        "on|read-only|off",
        "Schema registry mode (default: on). Without authentication, remote hosts are served only if this flag is set explicitly.",
        null, "on, read-only or off", TryConsole);

    public NodeOptions Apply(ParseResult parsed, NodeOptions options) => options with
    {
        Http = parsed.GetValue(NoHttp) ? null : new ListenAddress(parsed.GetValue(HttpHost)!, parsed.GetValue(HttpPort)),
        HttpAllowedHosts = [.. parsed.GetValue(HttpAllowedHosts) ?? []],
        HttpTrustedProxies = [.. parsed.GetValue(HttpTrustedProxies) ?? []],
        Console = parsed.GetValue(Console) ?? ConsoleMode.On,
        IsConsoleSet = parsed.GetValue(Console) is not null,
        SchemaRegistry = parsed.GetValue(SchemaRegistry) ?? ConsoleMode.On,
        IsSchemaRegistrySet = parsed.GetValue(SchemaRegistry) is not null,
    };

    private static bool TryConsole(string text, out ConsoleMode? mode)
    {
        mode = text switch { "on" => ConsoleMode.On, "read-only" => ConsoleMode.ReadOnly, _ => ConsoleMode.Off };
        return text is "on" or "read-only" or "off";
    }

    private static IEnumerable<string> SplitList(ArgumentResult result) => result.Tokens
        .SelectMany(static token => token.Value.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries));

    private static IPNetwork[] ParseNetworks(ArgumentResult result)
    {
        List<IPNetwork> networks = [];
        foreach (string text in SplitList(result))
        {
            bool isV6 = text.Contains(':', StringComparison.Ordinal);
            string range = text.Contains('/', StringComparison.Ordinal) ? text : $"{text}/{(isV6 ? 128 : 32)}";

            // The parser reads "1" as 0.0.0.1, and "010" as octal.
            if (!IPNetwork.TryParse(range, out IPNetwork network) || (!isV6 && network.ToString() != range))
            {
                result.AddError($"--http-trusted-proxy: '{text}' is not an IP address or the start of a range, such as 10.0.0.0/8.");
                return [];
            }

            networks.Add(network);
        }

        return [.. networks];
    }

    private static string[] ParseAllowedHosts(ArgumentResult result)
    {
        string[] hosts = [.. SplitList(result)];
        if (hosts.FirstOrDefault(static host => !FlagParsers.TryHost(host, out _)) is { } invalid)
        {
            result.AddError($"--http-allowed-host: '{invalid}' is not a host name; omit the scheme and the port.");
        }

        return hosts;
    }
}
