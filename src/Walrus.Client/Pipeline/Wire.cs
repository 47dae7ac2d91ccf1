using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;

namespace Walrus.Client;

/// <summary>Sends and receives bytes on one connection, with or without TLS. Owns the socket.</summary>
internal sealed class Wire : IDisposable
{
    private readonly Socket _socket;
    private SslStream? _tls;

    private Wire(Socket socket) => _socket = socket;

    /// <summary>
    /// Resolves the host and connects. <paramref name="silenceMax"/> limits how long sent bytes may stay unacknowledged by TCP.
    /// </summary>
    /// <exception cref="SocketException">The host is unreachable.</exception>
    /// <exception cref="AuthenticationException">The broker's certificate is not trusted, or is for another name.</exception>
    /// <exception cref="IOException">The broker does not speak TLS.</exception>
    /// <exception cref="OperationCanceledException">The operation was cancelled.</exception>
    public static async Task<Wire> OpenAsync(
        ServerAddress address, TimeSpan silenceMax, ClientSecurity security, CancellationToken cancellationToken)
    {
        Wire wire = new(new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true });
        try
        {
            SocketKeepAlive.Set(wire._socket, silenceMax);
            await wire._socket.ConnectAsync(address.Host, address.Port, cancellationToken).ConfigureAwait(false);
            if (security.UseTls)
            {
                wire._tls = new SslStream(new NetworkStream(wire._socket, ownsSocket: false));
                await wire._tls.AuthenticateAsClientAsync(security.ForHost(address.Host), cancellationToken).ConfigureAwait(false);
            }

            return wire;
        }
        catch
        {
            wire.Dispose();
            throw;
        }
    }

    /// <summary>Reads available bytes. Returns 0 when the peer has closed the connection.</summary>
    public ValueTask<int> ReceiveAsync(Memory<byte> room, CancellationToken cancellationToken = default) =>
        _tls is { } tls ? tls.ReadAsync(room, cancellationToken) : _socket.ReceiveAsync(room, cancellationToken);

    /// <summary>Returns the number of bytes sent, which may be fewer than given.</summary>
    public ValueTask<int> SendAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken = default) =>
        _tls is { } tls ? SendAsync(tls, bytes, cancellationToken) : _socket.SendAsync(bytes, cancellationToken);

    public void Dispose()
    {
        _socket.Dispose();
        _tls?.Dispose();
    }

    private static async ValueTask<int> SendAsync(SslStream tls, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        await tls.WriteAsync(bytes, cancellationToken).ConfigureAwait(false);
        return bytes.Length;
    }
}
