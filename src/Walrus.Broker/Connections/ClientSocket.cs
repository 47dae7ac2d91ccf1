using System.Globalization;
using System.IO.Pipelines;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;

namespace Walrus.Broker.Connections;

/// <summary>
/// A client's connection. Kestrel's pipes are made when <see cref="Transport"/> is asked for; a Kafka client is served from the socket itself, because a batch of a megabyte costs three times as much through the pipe's
/// small pieces.
/// </summary>
internal sealed class ClientSocket : ConnectionContext, IConnectionSocketFeature
{
    private readonly SocketConnectionContextFactory _pipes;
    private readonly CancellationTokenSource _aborted = new();
    private ConnectionContext? _piped;
    private IDictionary<object, object?>? _items;

    /// <summary>Takes over <paramref name="socket"/>; <paramref name="number"/> names the connection in logs.</summary>
    public ClientSocket(Socket socket, SocketConnectionContextFactory pipes, long number)
    {
        ConnectionId = number.ToString(CultureInfo.InvariantCulture);
        _pipes = pipes;
        Socket = socket;
        ConnectionClosed = _aborted.Token;
        LocalEndPoint = socket.LocalEndPoint;
        RemoteEndPoint = socket.RemoteEndPoint;
        Features.Set<IConnectionSocketFeature>(this);
    }

    /// <inheritdoc/>
    public Socket Socket { get; }

    /// <inheritdoc/>
    public override string ConnectionId { get; set; }

    /// <inheritdoc/>
    public override IFeatureCollection Features { get; } = new FeatureCollection();

    /// <inheritdoc/>
    public override IDictionary<object, object?> Items
    {
        get => _items ??= new ConnectionItems();
        set => _items = value;
    }

    /// <summary>Kestrel's pipes: from the first look on they read the socket.</summary>
    public override IDuplexPipe Transport
    {
        get => Piped.Transport;
        set => Piped.Transport = value;
    }

    private ConnectionContext Piped
    {
        get
        {
            if (_piped is null)
            {
                _piped = _pipes.Create(Socket);
                ConnectionClosed = _piped.ConnectionClosed;
            }

            return _piped;
        }
    }

    /// <summary>Waits for the client's first bytes, and takes none of them. False also when too few have come to tell: the pipes collect more.</summary>
    /// <exception cref="SocketException">The client reset the connection.</exception>
    public async ValueTask<bool> SpeaksKafkaAsync(CancellationToken cancellationToken)
    {
        if (_piped is not null)
        {
            return false;
        }

        _ = await Socket.ReceiveAsync(Memory<byte>.Empty, cancellationToken);
        return Peek() == SpokenProtocol.Kafka;
    }

    /// <inheritdoc/>
    public override void Abort(ConnectionAbortedException abortReason)
    {
        if (_piped is not null)
        {
            _piped.Abort(abortReason);
            return;
        }

        try
        {
            _aborted.Cancel();
        }
        catch (ObjectDisposedException)
        {
            // A stopping Kestrel aborts the connections on its list, also one that has just ended.
        }

        Socket.Dispose();
    }

    /// <inheritdoc/>
    public override async ValueTask DisposeAsync()
    {
        if (_piped is not null)
        {
            await _piped.DisposeAsync();
        }
        else
        {
            try
            {
                Socket.Shutdown(SocketShutdown.Both);
            }
            catch (Exception gone) when (gone is SocketException or ObjectDisposedException)
            {
                // The client was faster.
            }

            Socket.Dispose();
        }

        _aborted.Dispose();
        await base.DisposeAsync();
    }

    private SpokenProtocol Peek()
    {
        Span<byte> first = stackalloc byte[FirstBytes.Enough];
        return FirstBytes.Tell(first[..Socket.Receive(first, SocketFlags.Peek)]);
    }
}
