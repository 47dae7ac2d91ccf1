using System.Globalization;
using System.Net;

namespace Walrus.Peers;

/// <summary>
/// A node's peer address as <c>host:port</c>, with IPv6 addresses in brackets. Host names are resolved on every connection attempt.
/// </summary>
public readonly record struct PeerAddress
{
    /// <summary>Maximum length of a peer host name (RFC 1035).</summary>
    public const int HostCharsMax = 253;

    private readonly string? _host;

    /// <summary>Creates an address.</summary>
    /// <exception cref="ArgumentException">
    /// The host is empty, too long or not printable ASCII, or the port is outside 1 to 65535.
    /// </exception>
    public PeerAddress(string host, int port)
    {
        if (!IsValid(host, port))
        {
            throw new ArgumentException($"'{host}', port {port}, is not a valid peer address.", nameof(host));
        }

        _host = host;
        Port = port;
    }

    /// <summary>The host name or IP address, without brackets.</summary>
    public string Host => _host ?? "";

    /// <summary>The TCP port, 1 to 65535.</summary>
    public int Port { get; }

    /// <summary>Parses <c>host:port</c>.</summary>
    public static bool TryParse(string? text, out PeerAddress address)
    {
        address = default;
        int colon = text?.LastIndexOf(':') ?? -1;
        if (text is null
            || colon < 1
            || !int.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out int port))
        {
            return false;
        }

        string host = text[..colon];
        if (host.StartsWith('[') && host.EndsWith(']'))
        {
            host = host[1..^1];
        }
        else if (host.Contains(':', StringComparison.Ordinal))
        {
            return false; // An IPv6 address without brackets is ambiguous.
        }

        return TryCreate(host, port, out address);
    }

    /// <summary>Creates an address from untrusted input. Returns false if it is invalid.</summary>
    internal static bool TryCreate(string host, int port, out PeerAddress address)
    {
        bool isValid = IsValid(host, port);
        address = isValid ? new PeerAddress(host, port) : default;
        return isValid;
    }

    /// <summary>Converts to an IP endpoint, or to a DNS endpoint for a host name.</summary>
    public EndPoint ToEndPoint() => IPAddress.TryParse(Host, out IPAddress? ip) ? new IPEndPoint(ip, Port) : new DnsEndPoint(Host, Port);

    /// <summary>Formats the address as <c>host:port</c>.</summary>
    public override string ToString() => Host.Contains(':', StringComparison.Ordinal)
        ? string.Create(CultureInfo.InvariantCulture, $"[{Host}]:{Port}")
        : string.Create(CultureInfo.InvariantCulture, $"{Host}:{Port}");

    private static bool IsValid(string host, int port) =>
        host.Length is > 0 and <= HostCharsMax && port is > 0 and <= IPEndPoint.MaxPort
        && !host.AsSpan().ContainsAnyExceptInRange('!', '~') && !host.AsSpan().ContainsAny('[', ']');
}
