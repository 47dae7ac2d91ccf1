using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging;

namespace Walrus.Peers;

/// <summary>
/// The peer port, with a life of its own: it stands before there is a network, so that a port that was taken from the free ones can be
/// advertised, and it ends after the clients' ports, because requests of theirs that are under way need the other nodes.
/// </summary>
/// <remarks>Binds a TCP port; connections wait for <see cref="Serve"/>.</remarks>
/// <exception cref="System.Net.Sockets.SocketException">The address is in use or not of this machine.</exception>
public sealed partial class PeerListener(IPEndPoint endPoint, TimeProvider time, ILoggerFactory loggers) : IAsyncDisposable
{
    private readonly SocketListener _listener = new(SocketTransportOptions.CreateDefaultBoundListenSocket(endPoint), Limits.PeerReadBytesMax);
    private readonly ILogger _log = loggers.CreateLogger<PeerListener>();
    private readonly Occupancy _serving = new(int.MaxValue); // The network bounds them.
    private Task _accepting = Task.CompletedTask;
    private PeerNetwork? _network;

    /// <summary>What was bound: port 0 has become a real one.</summary>
    public IPEndPoint EndPoint => (IPEndPoint)_listener.EndPoint;

    /// <summary>
    /// Gives what comes from now on to <paramref name="network"/>. May be called again with another one, by one caller at a time: a node that waits to be taken
    /// into a cluster has another identity than the one that it becomes. Connections that are open stay with the network that has them.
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
    /// Accepts no more, and waits for what was accepted, but not for handlers that the network has given up. Stop the network first, or connections stay until
    /// their peers go.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        await _listener.DisposeAsync();
        await _accepting;
        try
        {
            await _serving.CloseAsync().WaitAsync(Limits.PeerDrainMax, time);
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
        await Task.Yield(); // What a connection does at once must not hold up the next one.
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
