using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;

namespace Walrus.Peers;

/// <summary>
/// Accepts and serves inbound peer connections. The failure of one connection does not affect the others. <paramref name="onCaller"/> is
/// called with each accepted peer's identity, and with true if that peer has restarted since its previous handshake.
/// </summary>
internal sealed partial class PeerAcceptor(PeerContext context, Action<PeerIdentity, bool> onCaller) : IDisposable
{
    private readonly CancellationTokenSource _closing = new();
    private readonly TaskCompletionSource _open = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Limits inbound connections, including those still in the handshake.</summary>
    public InFlightLimiter Places { get; } = new(PeerOptions.ConnectionsMax);

    /// <summary>Starts serving. Connections accepted earlier wait for this call.</summary>
    public void Open() => _open.TrySetResult();

    /// <summary>Cancels handshakes, rejects new connections and waits for in-flight requests to finish.</summary>
    public Task DrainAsync()
    {
        _ = _closing.CancelAsync();
        _ = Places.CloseAsync();
        return Task.WhenAll(context.Live.All.OfType<InboundConnection>().Select(connection => connection.DrainAsync()));
    }

    /// <summary>Call only after all connections have closed.</summary>
    public void Dispose() => _closing.Dispose();

    /// <summary>Serves one connection. Never throws.</summary>
    public async Task ServeAsync(ConnectionContext connection)
    {
        bool hasPlace = Places.TryEnter();
        bool isOrderly = false;
        try
        {
            await using ServerHandshake handshake = new(connection, context);
            Verdict verdict =
                await (hasPlace ? handshake.ShakeHandsAsync(_open.Task, _closing.Token) : handshake.TurnAwayAsync(Places.IsClosed));
            isOrderly = verdict.Other is { } hello
                ? ConnectionEnding.IsOrderly(await ServeAsync(handshake.Transport, hello, verdict))
                : verdict.Rejection is not (HandshakeError.TimedOut or HandshakeError.Tls);
        }
        catch (Exception gone) when (gone is IOException or OperationCanceledException)
        {
            LogGone(context.Log, connection.ConnectionId, gone.Message);
        }
        catch (Exception defect)
        {
            LogFailed(context.Log, connection.ConnectionId, defect);
        }
        finally
        {
            if (!isOrderly)
            {
                connection.Abort();
            }

            if (hasPlace)
            {
                Places.Leave();
            }
        }
    }

    private async Task<LinkEndReason> ServeAsync(SecuredTransport transport, Introduction hello, Verdict verdict)
    {
        if (!hello.IsGuest)
        {
            onCaller(hello.Identity, verdict.IsNewer);
        }

        using InboundConnection connection = new(transport, hello, context) { Secret = verdict.Secret };
        context.Register(connection); // Register before the checks, so that a concurrent stop or removal sees this connection.
        context.Meter.Opened(isDialled: false, hello.Lane);
        LinkEndReason reason = LinkEndReason.Defect;
        try
        {
            if (Places.IsClosed)
            {
                connection.Close(LinkEndReason.Stopping);
            }
            else if (!hello.IsGuest)
            {
                Supersede(connection);
            }

            reason = await connection.RunAsync();
            LogEnd(connection, hello);
            return reason;
        }
        finally
        {
            context.Meter.Ended(isDialled: false, hello.Lane, reason);
        }
    }

    /// <summary>
    /// Closes the older inbound connections that this connection replaces: those of the same peer and lane (traffic class).
    /// </summary>
    private void Supersede(InboundConnection connection)
    {
        foreach (FrameConnection older in context.Live.All.TakeWhile(other => other != connection))
        {
            if (older is InboundConnection && older.Peer.Node == connection.Peer.Node && older.Lane == connection.Lane)
            {
                older.Close(LinkEndReason.Replaced);
            }
        }

        if (!context.Roster.IsNewest(connection.Peer))
        {
            connection.Close(LinkEndReason.Replaced); // The peer was removed or restarted since the handshake.
        }
    }

    private void LogEnd(InboundConnection ended, Introduction hello)
    {
        long peer = hello.Identity.Node.Value;
        if (ended.Defect is { } defect)
        {
            LogConnectionFailed(context.Log, peer, hello.Lane, defect);
        }

        if (ProtocolViolations.IsViolation(ended.Reason))
        {
            LogProtocolViolations(context.Log, peer, hello.Identity.Advertised, hello.Lane, ended.Reason);
        }
        else
        {
            LogEnded(
                context.Log, hello.IsGuest ? LogLevel.Debug : LogLevel.Information, peer, hello.Lane, ended.Reason, ended.Rejection ?? "");
        }
    }

    [LoggerMessage(3201, LogLevel.Warning, "Node {Peer} at {Address}, {Lane}, was disconnected: {Reason}")]
    private static partial void LogProtocolViolations(ILogger logger, long peer, PeerAddress address, PeerLane lane, LinkEndReason reason);

    [LoggerMessage(EventId = 3202, Message = "The connection of node {Peer}, {Lane}, ended: {Reason} {Rejection}")]
    private static partial void LogEnded(ILogger logger, LogLevel level, long peer, PeerLane lane, LinkEndReason reason, string rejection);

    [LoggerMessage(3203, LogLevel.Debug, "Connection {Connection} ended during its handshake: {Reason}")]
    private static partial void LogGone(ILogger logger, string connection, string reason);

    [LoggerMessage(3204, LogLevel.Error, "Connection {Connection} was closed by an unexpected exception")]
    private static partial void LogFailed(ILogger logger, string connection, Exception exception);

    [LoggerMessage(3205, LogLevel.Error, "The connection of node {Peer}, traffic class {Lane}, was closed by an unexpected exception")]
    private static partial void LogConnectionFailed(ILogger logger, long peer, PeerLane lane, Exception exception);
}
