using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace Walrus.Client;

/// <summary>Where a broker listens: <c>host:port</c>, an IPv6 host in brackets (<c>[::1]:8080</c>).</summary>
public readonly record struct ServerAddress
{
    /// <summary>Maximum broker addresses per client producer.</summary>
    internal const int ServersMax = 64;

    private const string DefaultHost = "127.0.0.1";
    private const int DefaultPort = 8080;
    private const int HostCharsMax = 255; // RFC 1035 §2.3.4

    private readonly string? _host;
    private readonly int _port;

    /// <summary>Wraps a host and a port.</summary>
    /// <param name="host">A name or an address, IPv6 with or without brackets.</param>
    /// <param name="port">1 to 65535.</param>
    /// <exception cref="ArgumentException">The host or port is invalid.</exception>
    public ServerAddress(string host, int port)
    {
        ArgumentNullException.ThrowIfNull(host);
        string bare = host is ['[', .., ']'] ? host[1..^1] : host;
        if (!IsHost(bare))
        {
            throw new ArgumentException($"'{host}' is not a host name or address.", nameof(host));
        }

        if (port is < 1 or > IPEndPoint.MaxPort)
        {
            throw new ArgumentOutOfRangeException(nameof(port), port, "A port is a number from 1 to 65535.");
        }

        _host = bare;
        _port = port;
    }

    /// <summary>The host name or IP address, without brackets. It is 127.0.0.1 in <c>default(ServerAddress)</c>.</summary>
    public string Host => _host ?? DefaultHost;

    /// <summary>The port. It is 8080 in <c>default(ServerAddress)</c>.</summary>
    public int Port => _port == 0 ? DefaultPort : _port;

    /// <summary>Parses <c>host:port</c>.</summary>
    /// <exception cref="FormatException">The address is invalid.</exception>
    public static ServerAddress Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        return TryParse(text, out ServerAddress address, out string? error) ? address : throw new FormatException(error);
    }

    /// <summary>Parses <c>host:port</c>. On failure, <paramref name="error"/> is a user-facing message.</summary>
    public static bool TryParse(string? text, out ServerAddress address, out string? error)
    {
        address = default;
        error = null;
        if (string.IsNullOrEmpty(text))
        {
            error = "The address is empty: expected HOST:PORT, such as 127.0.0.1:8080.";
            return false;
        }

        int colon = text.LastIndexOf(':');
        if (colon < 0 || text.EndsWith(']'))
        {
            error = $"'{text}' has no port: expected HOST:PORT, such as {text}:8080.";
            return false;
        }

        string host = text[..colon];
        bool isBracketed = host is ['[', .., ']'];
        if (!isBracketed && host.Contains(':'))
        {
            error = $"'{text}' is ambiguous: an IPv6 address must be in brackets, such as [::1]:8080.";
            return false;
        }

        string bare = isBracketed ? host[1..^1] : host;
        if (!IsHost(bare) || (isBracketed && !IsIPv6(bare)))
        {
            error = host.Length == 0 ? $"'{text}' has no host: expected HOST:PORT." : $"'{host}' is not a host name or address.";
            return false;
        }

        if (!int.TryParse(text[(colon + 1)..], NumberStyles.None, CultureInfo.InvariantCulture, out int port)
            || port is < 1 or > IPEndPoint.MaxPort)
        {
            error = $"'{text[(colon + 1)..]}' is not a port: expected a number from 1 to 65535.";
            return false;
        }

        address = new ServerAddress(bare, port);
        return true;
    }

    /// <summary>
    /// Parses comma-separated <c>host:port</c> pairs with an optional <c>walrus://</c> prefix. On failure, <paramref name="error"/> is a
    /// user-facing message.
    /// </summary>
    public static bool TryParseList(string? text, out IReadOnlyList<ServerAddress> addresses, out string? error)
    {
        const string Scheme = "walrus://";
        string list = text ?? string.Empty;
        list = list.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase) ? list[Scheme.Length..].TrimEnd('/') : list;
        List<ServerAddress> parsed = [];
        foreach (string item in list.Split(','))
        {
            if (!TryParse(item.Trim(), out ServerAddress address, out error))
            {
                addresses = [];
                return false;
            }

            parsed.Add(address);
        }

        addresses = parsed;
        error = parsed.Count > ServersMax
            ? $"The list has {parsed.Count} addresses, but at most {ServersMax} are allowed."
            : null;
        return error is null;
    }

    /// <summary><c>host:port</c>, in the form that <see cref="Parse"/> takes.</summary>
    public override string ToString() =>
        Host.Contains(':')
            ? string.Create(CultureInfo.InvariantCulture, $"[{Host}]:{Port}")
            : string.Create(CultureInfo.InvariantCulture, $"{Host}:{Port}");

    /// <summary>Equal by host (ordinal) and port.</summary>
    public bool Equals(ServerAddress other) => Port == other.Port && string.Equals(Host, other.Host, StringComparison.Ordinal);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Host, Port);

    private static bool IsIPv6(string host) =>
        IPAddress.TryParse(host, out IPAddress? ip) && ip.AddressFamily == AddressFamily.InterNetworkV6;

    private static bool IsHost(string host) =>
        host.Length is > 0 and <= HostCharsMax
        && Uri.CheckHostName(host) is UriHostNameType.Dns or UriHostNameType.IPv4 or UriHostNameType.IPv6;
}
