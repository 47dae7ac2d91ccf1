using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;

namespace Walrus.Client;

/// <summary>Sends and receives bytes on one connection, with or without TLS. Owns the socket.</summary>
internal sealed class Wire(ServerAddress address, IPEndPoint endpoint) : IDisposable
{
    private readonly Socket _socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
#pragma warning disable CA2213 // It has no timer, and another thread may still cancel it after disposal.
    private readonly CancellationTokenSource _interrupted = new();
#pragma warning restore CA2213
    private SslStream? _tls;
    private volatile bool _isEstablished;
    private volatile int _receives;
    private bool _hasFastKeepAlive;

    public ServerAddress Address => address;

    public IPEndPoint Endpoint => endpoint;

    /// <summary>The result of the <see cref="ReleaseCheck"/>.</summary>
    public bool IsTooOld { get; set; }

    /// <summary>True once the TCP handshake is complete.</summary>
    public bool IsEstablished => _isEstablished;

    /// <summary>Cancelled by <see cref="Interrupt"/>, where closing the socket does not end the pending operations.</summary>
    public CancellationToken Interrupted => _tls is null ? CancellationToken.None : _interrupted.Token;

    /// <summary>The number of receives that were started. Each but the first follows the arrival of bytes.</summary>
    public int Receives => _receives;

    /// <summary>Whether bytes have arrived that this process has not read yet.</summary>
    public bool HasUnreadBytes => _isEstablished && _socket.Available > 0;

    /// <summary>Connects. <paramref name="silenceMax"/> limits how long sent bytes may stay unacknowledged by TCP.</summary>
    /// <exception cref="SocketException">The host is unreachable.</exception>
    /// <exception cref="AuthenticationException">The broker's certificate is not trusted, or is for another name.</exception>
    /// <exception cref="IOException">The broker does not speak TLS.</exception>
    /// <exception cref="OperationCanceledException">The operation was cancelled.</exception>
    public async Task ConnectAsync(TimeSpan silenceMax, ClientSecurity security, CancellationToken cancellationToken)
    {
        SocketKeepAlive.Set(_socket, silenceMax);
        await _socket.ConnectAsync(endpoint, cancellationToken).ConfigureAwait(false);
        _isEstablished = true;
        if (security.UseTls)
        {
            _tls = new SslStream(new NetworkStream(_socket, ownsSocket: false));
            await _tls.AuthenticateAsClientAsync(security.ForHost(address.Host), cancellationToken).ConfigureAwait(false);
        }
    }

    public TcpStatus ReadStatus() => _isEstablished ? TcpStatus.Of(_socket) : default;

    /// <summary>Makes TCP probe the peer every second, so that <see cref="ReadStatus"/> shows whether its machine responds.</summary>
    public void SetFastKeepAlive(bool isFast)
    {
        if (OperatingSystem.IsLinux() && _isEstablished && isFast != _hasFastKeepAlive)
        {
            _hasFastKeepAlive = isFast;
            SocketKeepAlive.SetPace(_socket, isFast);
        }
    }

    /// <summary>Reads available bytes. Returns 0 when the peer has closed the connection.</summary>
    public ValueTask<int> ReceiveAsync(Memory<byte> room, CancellationToken cancellationToken = default)
    {
        _receives++;
        return _tls is { } tls ? tls.ReadAsync(room, cancellationToken) : _socket.ReceiveAsync(room, cancellationToken);
    }

    /// <summary>Returns the number of bytes sent, which may be fewer than given.</summary>
    public ValueTask<int> SendAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken = default) =>
        _tls is { } tls ? SendAsync(tls, bytes, cancellationToken) : _socket.SendAsync(bytes, cancellationToken);

    /// <summary>Ends the operations that use <see cref="Interrupted"/>. A TLS connection stays open for <see cref="CloseAsync"/>.</summary>
    public void Interrupt()
    {
        if (_tls is null)
        {
            _socket.Dispose();
            return;
        }

        _ = _interrupted.CancelAsync();
    }

    /// <summary>Sends TLS's close_notify if the socket's buffer has room, and closes. No operation may be pending.</summary>
    public async Task CloseAsync()
    {
        Task notifying = TlsClosing.NotifyAsync(_tls);
        _socket.Dispose();
        await notifying.ConfigureAwait(false);
        Dispose();
    }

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
