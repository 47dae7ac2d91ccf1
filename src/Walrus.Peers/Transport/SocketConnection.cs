using System.Globalization;
using System.IO.Pipelines;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;

namespace Walrus.Peers;

/// <summary>
/// A TCP connection of a client or of another node. Its pipes are made when <see cref="Transport"/> is first asked for; until then the owner may use
/// <see cref="Stream"/>.
/// </summary>
public sealed class SocketConnection : ConnectionContext, IConnectionSocketFeature
{
    private readonly CancellationTokenSource _closing = new();
    private readonly int _readAheadBytes;
    private SocketPipes? _pipes;
    private IDuplexPipe? _transport;

    /// <summary>Takes over <paramref name="socket"/>, which is connected. <paramref name="number"/> names the connection in logs.</summary>
    public SocketConnection(Socket socket, int readAheadBytes, long number = 0)
    {
        Stream = new NetworkStream(socket, ownsSocket: true);
        _readAheadBytes = readAheadBytes;
        ConnectionId = number.ToString(CultureInfo.InvariantCulture);
        ConnectionClosed = _closing.Token;
        LocalEndPoint = socket.LocalEndPoint;
        RemoteEndPoint = socket.RemoteEndPoint;
        Features.Set<IConnectionSocketFeature>(this);
    }

    /// <inheritdoc/>
    public Socket Socket => Stream.Socket;

    /// <summary>The socket without pipes.</summary>
    public NetworkStream Stream { get; }

    /// <inheritdoc/>
    public override string ConnectionId { get; set; }

    /// <inheritdoc/>
    public override IFeatureCollection Features { get; } = new FeatureCollection();

    /// <inheritdoc/>
    public override IDictionary<object, object?> Items { get; set; } = new ConnectionItems();

    /// <summary>
    /// The pipes read the socket from the first call on, and cancel <see cref="BaseConnectionContext.ConnectionClosed"/> when the other side sends no more.
    /// </summary>
    public override IDuplexPipe Transport
    {
        get => _transport ??= _pipes = new SocketPipes(Stream, _readAheadBytes, TellClosed);
        set => _transport = value;
    }

    /// <summary>Resets the connection; reads and flushes that wait fail. From any thread, also after the end.</summary>
    public override void Abort(ConnectionAbortedException abortReason)
    {
        TellClosed();
        Socket.Close(timeout: 0);
    }

    /// <summary>
    /// Sends what is not flushed yet, and closes. Waits for a side that does not read, until <see cref="Abort(ConnectionAbortedException)"/>.
    /// </summary>
    public override async ValueTask DisposeAsync()
    {
        await (_pipes?.CompleteAsync() ?? default);
        await Stream.DisposeAsync();
        await (_pipes?.Receiving ?? Task.CompletedTask);
        TellClosed();
        _closing.Dispose();
        await base.DisposeAsync();
    }

    /// <summary>The token's callbacks run on another thread, so that they cannot hold up the caller.</summary>
    private void TellClosed()
    {
        try
        {
            _ = _closing.CancelAsync();
        }
        catch (ObjectDisposedException)
        {
            // A stopping Kestrel aborts the connections on its list, also one that has just ended.
        }
    }
}
