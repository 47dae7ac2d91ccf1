using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;

namespace Walrus.Peers;

/// <summary>Resolves a DNS endpoint with a <see cref="HostResolver"/>, and connects to the first address that accepts.</summary>
public sealed partial class ResolvingConnectionFactory(IConnectionFactory sockets, HostResolver resolver, TimeProvider time, ILogger log)
    : IConnectionFactory
{
    /// <summary>How long a lookup may take before the last addresses are used. Its late result serves the next attempt.</summary>
    internal static readonly TimeSpan LookupWaitMax = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// The connect timeout after a failed lookup. A stopped container loses its name, and its address drops packets. Its failover starts
    /// when the attempt fails.
    /// </summary>
    internal static readonly TimeSpan LastAddressTimeout = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// Whether to connect to a name's last addresses when its lookup fails or is slow. Another host may have such an address by now, so the
    /// caller must check who responds.
    /// </summary>
    public bool UsesLastAddresses { get; init; }

    /// <summary>Opens a connection, which the caller disposes.</summary>
    /// <exception cref="SocketException">The lookup or the connection failed.</exception>
    /// <exception cref="OperationCanceledException">Cancelled. During the lookup, with an inner <see cref="SocketException"/>.</exception>
    public async ValueTask<ConnectionContext> ConnectAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
    {
        if (endpoint is not DnsEndPoint name)
        {
            return await sockets.ConnectAsync(endpoint, cancellationToken);
        }

        IReadOnlyList<IPAddress>? last = UsesLastAddresses ? resolver.LastAddressesOf(name.Host) : null;
        HostLookup? lookup = await LookUpAsync(name.Host, last is null ? Timeout.InfiniteTimeSpan : LookupWaitMax, cancellationToken);
        if (lookup is { Error: SocketError.Success })
        {
            return await ConnectToAnyAsync(lookup.Addresses, name.Port, cancellationToken);
        }

        if (last is null)
        {
            throw new SocketException((int)lookup!.Error);
        }

        ConnectionContext connection;
        if (lookup is null)
        {
            connection = await ConnectToAnyAsync(last, name.Port, cancellationToken);
        }
        else
        {
            connection = await ConnectAfterFailedLookupAsync(last, name.Port, lookup.Error, cancellationToken);
        }

        LogLastAddress(log, name.Host, last);
        return connection;
    }

    /// <summary>Returns null at the timeout.</summary>
    private async Task<HostLookup?> LookUpAsync(string host, TimeSpan timeout, CancellationToken cancellationToken)
    {
        try
        {
            return await resolver.ResolveAsync(host).WaitAsync(timeout, time, cancellationToken);
        }
        catch (TimeoutException)
        {
            return null;
        }
        catch (OperationCanceledException cancelled)
        {
            throw new OperationCanceledException(cancelled.Message, new SocketException((int)SocketError.TryAgain), cancellationToken);
        }
    }

    private async Task<ConnectionContext> ConnectAfterFailedLookupAsync(
        IReadOnlyList<IPAddress> last, int port, SocketError lookupError, CancellationToken cancellationToken)
    {
        using CancellationTokenSource timeout = new(LastAddressTimeout, time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return await ConnectToAnyAsync(last, port, either.Token);
        }
        catch (Exception failure) when (failure is SocketException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw new SocketException((int)lookupError);
        }
    }

    private async Task<ConnectionContext> ConnectToAnyAsync(
        IReadOnlyList<IPAddress> addresses, int port, CancellationToken cancellationToken)
    {
        for (int index = 0; ; index++)
        {
            try
            {
                return await sockets.ConnectAsync(new IPEndPoint(addresses[index], port), cancellationToken);
            }
            catch (SocketException) when (index + 1 < addresses.Count)
            {
                // The host may listen on only one of its addresses.
            }
        }
    }

    [LoggerMessage(3005, LogLevel.Warning, "The DNS lookup of {Host} failed or is slow; connected with its last result: {Addresses}")]
    private static partial void LogLastAddress(ILogger logger, string host, IReadOnlyList<IPAddress> addresses);
}
