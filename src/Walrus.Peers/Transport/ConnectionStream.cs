using System.Buffers;
using System.Net.Security;

namespace Walrus.Peers;

/// <summary>
/// The plaintext of a <see cref="SocketConnection"/>, with or without TLS. Supports one read and one write at a time.
/// </summary>
public sealed class ConnectionStream : AsyncStream
{
    private const int PeekBytes = 4 * 1024;

    private readonly PolledStream _socket;
    private CiphertextStream? _ciphertext;
    private SslStream? _tls;

    internal ConnectionStream(PolledStream socket) => _socket = socket;

    /// <summary>The input that <see cref="PeekAsync"/> has received, and that no read has returned yet.</summary>
    public ReadOnlyMemory<byte> Peeked { get; private set; }

    /// <summary>Adds at least one byte to <see cref="Peeked"/>. Returns false at the end of the input.</summary>
    /// <exception cref="IOException">The connection broke.</exception>
    public async ValueTask<bool> PeekAsync(CancellationToken cancellationToken)
    {
        _ = await ReceiveAsync(Memory<byte>.Empty, expected: 0, cancellationToken);
        byte[] buffer = ArrayPool<byte>.Shared.Rent(PeekBytes);
        try
        {
            int count = await ReceiveAsync(buffer, expected: 0, cancellationToken);
            Peeked = (byte[])[.. Peeked.Span, .. buffer.AsSpan(0, count)];
            return count > 0;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    /// <summary>An empty buffer waits for input without consuming it. That wait can end spuriously.</summary>
    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        ReadAsync(buffer, expected: 0, cancellationToken);

    /// <inheritdoc/>
    public override ValueTask<int> ReadAsync(Memory<byte> buffer, int expected, CancellationToken cancellationToken)
    {
        if (Peeked.IsEmpty)
        {
            return ReceiveAsync(buffer, expected, cancellationToken);
        }

        int count = Math.Min(Peeked.Length, buffer.Length);
        Peeked[..count].CopyTo(buffer);
        Peeked = count < Peeked.Length ? Peeked[count..] : default;
        return new ValueTask<int>(count);
    }

    /// <summary>Makes a pending read take the bytes that have arrived, even if it expects more. Thread-safe.</summary>
    public void ReadAvailable() => _socket.OnReadable();

    /// <inheritdoc/>
    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        _tls is null ? _socket.WriteAsync(buffer, cancellationToken) : _ciphertext!.EncryptAsync(_tls, buffer, cancellationToken);

    /// <summary>
    /// Puts TLS on the socket, starting with the peeked bytes. The caller performs the handshake. This stream owns the result.
    /// </summary>
    internal SslStream StartTls()
    {
        _ciphertext = new CiphertextStream(_socket, Peeked);
        Peeked = default;
        _tls = new SslStream(_ciphertext);
        return _tls;
    }

    /// <inheritdoc cref="TlsClosing.NotifyAsync"/>
    internal Task EndTlsAsync() => TlsClosing.NotifyAsync(_tls);

    /// <summary>Call only after the socket is closed and all reads and writes have ended.</summary>
    protected override void Dispose(bool disposing)
    {
        _tls?.Dispose();
        _ciphertext?.Dispose();
        base.Dispose(disposing);
    }

    private ValueTask<int> ReceiveAsync(Memory<byte> buffer, int expected, CancellationToken cancellationToken)
    {
        if (_tls is null)
        {
            return _socket.ReadAsync(buffer, expected, cancellationToken);
        }

        _ciphertext!.ExpectedPlaintext = expected;
        return _tls.ReadAsync(buffer, cancellationToken);
    }
}
