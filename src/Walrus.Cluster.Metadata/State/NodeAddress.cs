using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace Walrus.Cluster.Metadata;

/// <summary>An advertised, unresolved host and port. IPv6 addresses have no brackets.</summary>
public readonly record struct NodeAddress
{
    /// <summary>Maximum length of an advertised host name (RFC 1035).</summary>
    public const int HostCharsMax = 253;

    private const int PortMax = 65_535;

    private readonly string? _host;

    /// <summary>Creates an address.</summary>
    /// <exception cref="ArgumentException">The host or port is invalid; see <see cref="TryCreate"/>.</exception>
    public NodeAddress(string host, int port)
    {
        if (!IsValid(host, port))
        {
            throw new ArgumentException($"'{host}', port {port}, is not a valid node address.", nameof(host));
        }

        _host = host;
        Port = port;
    }

    /// <summary>The host name or IP address; empty only for <c>default</c>.</summary>
    public string Host => _host ?? "";

    /// <summary>The TCP port, 1 to 65535.</summary>
    public int Port { get; }

    /// <summary>
    /// Creates an address. Returns false if the host is empty, longer than <see cref="HostCharsMax"/> or not printable ASCII, or
    /// if the port is not 1 to 65535.
    /// </summary>
    public static bool TryCreate([NotNullWhen(true)] string? host, int port, out NodeAddress address)
    {
        bool isValid = IsValid(host, port);
        address = isValid ? new NodeAddress(host!, port) : default;
        return isValid;
    }

    /// <summary>Formats the address as <c>host:port</c>, with an IPv6 address in brackets.</summary>
    public override string ToString() => Host.Contains(':', StringComparison.Ordinal)
        ? string.Create(CultureInfo.InvariantCulture, $"[{Host}]:{Port}")
        : string.Create(CultureInfo.InvariantCulture, $"{Host}:{Port}");

    private static bool IsValid(string? host, int port) =>
        host is { Length: > 0 and <= HostCharsMax } && port is > 0 and <= PortMax
        && !host.AsSpan().ContainsAnyExceptInRange('!', '~') && !host.AsSpan().ContainsAny('[', ']');
}
