using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>
/// Checks on a new connection whether a node runs. The connection that waits cannot be used, because its responses are ordered.
/// </summary>
/// <remarks>WHOAMI needs no login and no grant, and is not audited. An older broker's error is a reaction too.</remarks>
internal static class NodeProbe
{
    /// <summary>Returns true as soon as the endpoint reacts in any way, and false if it is unreachable or the probe is cancelled.</summary>
    public static async Task<bool> IsAliveAsync(
        ServerAddress address, IPEndPoint endpoint, WalrusClientOptions options, CancellationToken cancellationToken)
    {
        try
        {
            using Wire wire = new(address, endpoint);
            _ = await ExchangeAsync(wire, options, cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (Exception failure) when (IsExpected(failure))
        {
            // A node at its connection limit closes a TLS connection, and a stopping node refuses it. A local error proves nothing.
            return failure is not (OperationCanceledException or SocketException
            {
                SocketErrorCode: SocketError.TimedOut or SocketError.HostUnreachable or SocketError.HostDown
                    or SocketError.NetworkUnreachable or SocketError.NetworkDown,
            });
        }
    }

    /// <summary>Returns an anonymous connection if the endpoint accepts clients, or null. The caller must dispose it.</summary>
    public static async Task<Wire?> TryOpenAsync(
        ServerAddress address, IPEndPoint endpoint, WalrusClientOptions options, CancellationToken cancellationToken)
    {
        Wire? wire = null;
        try
        {
            wire = new Wire(address, endpoint);
            if (AcceptsClients(await ExchangeAsync(wire, options, cancellationToken).ConfigureAwait(false)))
            {
                return wire;
            }
        }
        catch (Exception failure) when (IsExpected(failure))
        {
            // This endpoint is not a replacement.
        }

        wire?.Dispose();
        return null;
    }

    /// <summary>
    /// Waits until the node reacts on a new connection. Returns null if it may have closed that connection, or is not a broker.
    /// </summary>
    public static async Task<Response?> GreetAsync(Wire wire, CancellationToken cancellationToken)
    {
        Response response;
        try
        {
            response = await FrameExchange.AskAsync(wire, RequestKind.WhoAmI, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception closed)
            when (closed is IOException or AuthenticationException or SocketException { SocketErrorCode: SocketError.ConnectionReset })
        {
            return null;
        }

        if (response.Kind == ResponseKind.Error)
        {
            return ServerErrors.Classify(response.ErrorMessage) == ServerErrorCode.UnknownCommand ? response : null;
        }

        return response.Kind == ResponseKind.Malformed ? null : response;
    }

    private static async Task<Response> ExchangeAsync(Wire wire, WalrusClientOptions options, CancellationToken cancellationToken)
    {
        // A client certificate would log the probe in, and each login is audited.
        ClientSecurity anonymous = options.Security with { Certificate = null };
        await wire.ConnectAsync(options.RequestTimeout, anonymous, cancellationToken).ConfigureAwait(false);
        return await FrameExchange.AskAsync(wire, RequestKind.WhoAmI, cancellationToken).ConfigureAwait(false);
    }

    private static bool AcceptsClients(Response response) =>
        response.Kind != ResponseKind.Malformed
        && response.ErrorMessage is not (ErrorTexts.TooManyConnections or ErrorTexts.NodeOutOfService);

    private static bool IsExpected(Exception failure) =>
        failure is SocketException or IOException or AuthenticationException or OperationCanceledException;
}
