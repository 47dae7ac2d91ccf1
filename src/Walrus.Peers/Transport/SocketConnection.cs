using System.Globalization;
using System.IO.Pipelines;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;

namespace Walrus.Peers;

/// <summary>
/// A TCP connection to a client or peer. The pipes are created on first access to <see cref="Transport"/>; until then, <see cref="Stream"/>
/// may be used directly.
/// </summary>
public sealed class SocketConnection : ConnectionContext, IConnectionSocketFeature
{
    private readonly CancellationTokenSource _closing = new();
    private readonly CancellationTokenSource _aborting = new();
    private readonly PolledStream _socket;
    private readonly int _readAheadBytes;
    private SocketPipes? _pipes;
    private IDuplexPipe? _transport;

    /// <summary>Takes ownership of a connected socket. <paramref name="number"/> is the connection ID for logs.</summary>
    public SocketConnection(Socket socket, int readAheadBytes, long number = 0)
        : this(socket, readAheadBytes, number, poller: null)
    {
    }

    internal SocketConnection(Socket socket, int readAheadBytes, long number, SocketPoller? poller)
    {
        _readAheadBytes = readAheadBytes;
        ConnectionId = number.ToString(CultureInfo.InvariantCulture);
        ConnectionClosed = _closing.Token;
        Aborted = _aborting.Token;
        LocalEndPoint = socket.LocalEndPoint;
        RemoteEndPoint = socket.RemoteEndPoint;
        _socket = new PolledStream(socket, poller);
        Stream = new ConnectionStream(_socket);
        Features.Set<IConnectionSocketFeature>(this);
    }

    /// <inheritdoc/>
    public Socket Socket => _socket.Socket;

    /// <summary>Direct access to the connection, bypassing the pipes. Do not dispose it.</summary>
    public ConnectionStream Stream { get; }

    /// <summary>True once the pipes read from <see cref="Stream"/>.</summary>
    internal bool HasPipes => _transport is not null;

    /// <summary>Cancelled when this side aborts or closes the connection, but not at the end of input, which may be unread.</summary>
    public CancellationToken Aborted { get; }

    /// <inheritdoc/>
    public override string ConnectionId { get; set; }

    /// <inheritdoc/>
    public override IFeatureCollection Features { get; } = new FeatureCollection();

    /// <inheritdoc/>
    public override IDictionary<object, object?> Items { get; set; } = new ConnectionItems();

    /// <summary>
    /// The connection's pipes. The first access starts reading from the socket. The end of input then cancels
    /// <see cref="BaseConnectionContext.ConnectionClosed"/>.
    /// </summary>
    public override IDuplexPipe Transport
    {
        get => _transport ??= _pipes = new SocketPipes(Stream, _readAheadBytes, () => Cancel(_closing), Aborted);
        set => _transport = value;
    }

    /// <summary>Resets the connection and fails pending reads and flushes. Thread-safe, and allowed after disposal.</summary>
    public override void Abort(ConnectionAbortedException abortReason)
    {
        Cancel(_closing);
        Cancel(_aborting);
        Socket.Close(timeout: 0);
        _socket.OnClosed();
    }

    /// <summary>Flushes and closes. If the remote side does not read, this waits until the connection is aborted.</summary>
    public override async ValueTask DisposeAsync()
    {
        await (_pipes?.CompleteAsync() ?? default);
        Cancel(_aborting);
        await (_pipes?.Receiving ?? Task.CompletedTask);

        // The alert goes into the socket's buffer at once. If that is full, closing the socket ends the write.
        Task notifying = Stream.EndTlsAsync();
        await _socket.DisposeAsync();
        await notifying;
        await Stream.DisposeAsync();
        Cancel(_closing);
        _closing.Dispose();
        _aborting.Dispose();
        await base.DisposeAsync();
    }

    /// <summary>The token's callbacks run on another thread, so that they cannot block the caller.</summary>
    private static void Cancel(CancellationTokenSource source)
    {
        try
        {
            _ = source.CancelAsync();
        }
        catch (ObjectDisposedException)
        {
            // At shutdown, Kestrel may abort a connection that was just disposed.
        }
    }
}
