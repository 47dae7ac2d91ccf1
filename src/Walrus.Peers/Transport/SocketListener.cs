using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;

namespace Walrus.Peers;

/// <summary>Accepts <see cref="SocketConnection"/>s at one address.</summary>
public sealed class SocketListener : IConnectionListener
{
    private const int Backlog = 512;

    private readonly Socket _socket;
    private readonly int _readAheadBytes;
    private readonly SocketPoller? _poller;
    private long _accepted;

    /// <summary>Takes ownership of a bound socket and starts listening.</summary>
    public SocketListener(Socket bound, int readAheadBytes)
    {
        _socket = bound;
        _readAheadBytes = readAheadBytes;
        EndPoint = bound.LocalEndPoint!;
        bound.Listen(Backlog);
        _poller = SocketPoller.TryStart();
    }

    /// <inheritdoc/>
    public EndPoint EndPoint { get; }

    /// <inheritdoc/>
    public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
    {
        while (true)
        {
            Socket? socket = null;
            try
            {
                socket = await _socket.AcceptAsync(cancellationToken);
                socket.NoDelay = true;
                return new SocketConnection(socket, _readAheadBytes, ++_accepted, _poller);
            }
            catch (Exception ended)
                when (ended is ObjectDisposedException or SocketException { SocketErrorCode: SocketError.OperationAborted })
            {
                return null;
            }
            catch (SocketException)
            {
                socket?.Dispose(); // The client disconnected while in the accept backlog.
            }
        }
    }

    /// <inheritdoc/>
    public ValueTask UnbindAsync(CancellationToken cancellationToken = default) => DisposeAsync();

    /// <inheritdoc/>
    public ValueTask DisposeAsync()
    {
        _socket.Dispose();
        _poller?.Complete();
        return ValueTask.CompletedTask;
    }
}
