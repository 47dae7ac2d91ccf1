using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging;

namespace Walrus.Peers;

/// <summary>
/// Listens on the peer port. Create the listener before the <see cref="PeerNetwork"/>, so that the node can advertise an ephemeral port.
/// Dispose it after the client ports have closed, because client requests in flight need other nodes. Connections wait until
/// <see cref="Serve"/> is called.
/// </summary>
/// <exception cref="System.Net.Sockets.SocketException">The address is in use or not local.</exception>
public sealed partial class PeerListener(IPEndPoint endPoint, TimeProvider time, ILoggerFactory loggers, bool hasSocketThreads = true)
    : IAsyncDisposable
{
    private readonly SocketListener _listener = new(
        new SocketAcceptor(SocketTransportOptions.CreateDefaultBoundListenSocket(endPoint), time, loggers.CreateLogger<SocketAcceptor>()),
        PeerOptions.ReadBytesMax,
        hasSocketThreads);
    private readonly ILogger _log = loggers.CreateLogger<PeerListener>();
    private readonly InFlightLimiter _serving = new(int.MaxValue); // PeerNetwork enforces the connection limit.
    private Task _accepting = Task.CompletedTask;
    private PeerNetwork? _network;

    /// <summary>The bound endpoint, with the actual port if port 0 was requested.</summary>
    public IPEndPoint EndPoint => (IPEndPoint)_listener.EndPoint;

    /// <summary>
    /// Passes new connections to <paramref name="network"/>. A joining node calls this method again with a new network once it has a node
    /// ID. Connections that are already open stay with the old network. Not thread-safe.
    /// </summary>
    public void Serve(PeerNetwork network)
    {
        bool isFirst = Volatile.Read(ref _network) is null;
        Volatile.Write(ref _network, network);
        if (isFirst)
        {
            _accepting = AcceptAsync();
        }
    }

    /// <summary>
    /// Stops accepting connections, and waits a limited time for the open ones to end. This method does not close them, so stop the
    /// <see cref="PeerNetwork"/> first.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        await _listener.DisposeAsync();
        await _accepting;
        try
        {
            await _serving.CloseAsync().WaitAsync(PeerOptions.DrainMax, time);
        }
        catch (TimeoutException)
        {
            LogStillServing(_log, EndPoint, _serving.Count);
        }
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (await _listener.AcceptAsync(CancellationToken.None) is { } connection)
            {
                _ = _serving.TryEnter();
                _ = ServeAsync(Volatile.Read(ref _network)!, connection);
            }
        }
        catch (Exception defect)
        {
            LogAcceptFailed(_log, EndPoint, defect);
        }
    }

    private async Task ServeAsync(PeerNetwork network, ConnectionContext connection)
    {
        await Task.Yield(); // Keep the connection's synchronous work off the accept loop.
        try
        {
            await network.AcceptAsync(connection); // Never fails.
            await ConnectionEnding.CloseAsync(connection, isOrderly: true, time);
        }
        finally
        {
            _serving.Leave();
        }
    }

    [LoggerMessage(3301, LogLevel.Error, "The peer port {EndPoint} closes while {Count} connections are still open")]
    private static partial void LogStillServing(ILogger logger, IPEndPoint endPoint, int count);

    [LoggerMessage(3300, LogLevel.Critical, "The peer port {EndPoint} accepts no more connections")]
    private static partial void LogAcceptFailed(ILogger logger, IPEndPoint endPoint, Exception exception);
}
