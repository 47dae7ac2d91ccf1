using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Walrus.Client;

/// <summary>
/// Resolves server addresses, and remembers the endpoints that were recently silent. The connections of one client share it, so that only
/// the first of them waits for the whole <see cref="WalrusClientOptions.SilenceTimeout"/>. Thread-safe.
/// </summary>
internal sealed class ServerEndpoints(TimeProvider time)
{
    private const int EndpointsPerNameMax = 32;

    private static readonly TimeSpan ReportLifetime = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<IPEndPoint, long> _silentAt = new();

    public Func<ServerAddress, CancellationToken, Task<IPEndPoint[]>> Lookup { get; init; } = LookUpAsync;

    /// <summary>Returns at least one endpoint. The silent ones are last, in the order in which they were reported.</summary>
    /// <exception cref="SocketException">The name cannot be resolved.</exception>
    public async Task<IPEndPoint[]> ResolveAsync(ServerAddress address, CancellationToken cancellationToken)
    {
        IPEndPoint[] endpoints = await Lookup(address, cancellationToken).ConfigureAwait(false);
        if (endpoints.Length == 0)
        {
            throw new SocketException((int)SocketError.HostNotFound);
        }

        return [.. endpoints.OrderBy(endpoint => SilentAt(endpoint) ?? long.MinValue).Take(EndpointsPerNameMax)];
    }

    public bool IsReportedSilent(IPEndPoint endpoint) => SilentAt(endpoint) is not null;

    public void ReportSilent(IPEndPoint endpoint)
    {
        foreach (IPEndPoint expired in _silentAt.Keys.Where(known => !IsReportedSilent(known)))
        {
            _silentAt.TryRemove(expired, out _);
        }

        _silentAt[endpoint] = time.GetTimestamp();
    }

    public void ReportAlive(IPEndPoint endpoint) => _silentAt.TryRemove(endpoint, out _);

    private static async Task<IPEndPoint[]> LookUpAsync(ServerAddress address, CancellationToken cancellationToken)
    {
        if (IPAddress.TryParse(address.Host, out IPAddress? literal))
        {
            return [new IPEndPoint(literal, address.Port)];
        }

        AddressFamily family = Socket.OSSupportsIPv6 ? AddressFamily.Unspecified : AddressFamily.InterNetwork;
        IPAddress[] found = await Dns.GetHostAddressesAsync(address.Host, family, cancellationToken).ConfigureAwait(false);
        return [.. found.Select(ip => new IPEndPoint(ip, address.Port))];
    }

    private long? SilentAt(IPEndPoint endpoint) =>
        _silentAt.TryGetValue(endpoint, out long at) && time.GetElapsedTime(at) < ReportLifetime ? at : null;
}
