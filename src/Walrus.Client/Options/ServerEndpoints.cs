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
    private readonly ConcurrentDictionary<ServerAddress, ServerName> _names = new();

    public Func<ServerAddress, Task<IPEndPoint[]>> Lookup { get; init; } = LookUpAsync;

    /// <summary>Resolves a name in the background, because DNS can fail together with the node that the client uses now.</summary>
    public void Prefetch(ServerAddress address)
    {
        if (!IPAddress.TryParse(address.Host, out _))
        {
            NameOf(address).Prefetch();
        }
    }

    /// <summary>Returns at least one endpoint. The silent ones are last, in the order in which they were reported.</summary>
    /// <exception cref="SocketException">The name cannot be resolved.</exception>
    public async Task<IPEndPoint[]> ResolveAsync(ServerAddress address, CancellationToken cancellationToken)
    {
        if (IPAddress.TryParse(address.Host, out IPAddress? literal))
        {
            return [new IPEndPoint(literal, address.Port)];
        }

        IPEndPoint[] endpoints = await NameOf(address).ResolveAsync(cancellationToken).ConfigureAwait(false);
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

    /// <summary>Uses its own thread. On Unix, an asynchronous lookup blocks a thread of the pool, and ignores cancellation.</summary>
    private static Task<IPEndPoint[]> LookUpAsync(ServerAddress address)
    {
        const TaskCreationOptions OwnThread = TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously;
        return Task.Factory.StartNew(() => LookUp(address), CancellationToken.None, OwnThread, TaskScheduler.Default);
    }

    private static IPEndPoint[] LookUp(ServerAddress address)
    {
        AddressFamily family = Socket.OSSupportsIPv6 ? AddressFamily.Unspecified : AddressFamily.InterNetwork;
        return [.. Dns.GetHostAddresses(address.Host, family).Select(ip => new IPEndPoint(ip, address.Port))];
    }

    private ServerName NameOf(ServerAddress address) => _names.GetOrAdd(address, key => new ServerName(() => Lookup(key), time));

    private long? SilentAt(IPEndPoint endpoint) =>
        _silentAt.TryGetValue(endpoint, out long at) && time.GetElapsedTime(at) < ReportLifetime ? at : null;
}
