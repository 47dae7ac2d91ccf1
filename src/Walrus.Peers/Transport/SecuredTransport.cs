using System.IO.Pipelines;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Connections;

namespace Walrus.Peers;

/// <summary>A connection after its TLS handshake, if it had one. Dispose it before the connection.</summary>
public readonly record struct SecuredTransport : IAsyncDisposable
{
    private readonly ConnectionContext _connection;

    /// <summary>Null without TLS, and if the connection itself decrypts.</summary>
    private readonly StreamPipes? _pipes;
    private readonly SslStream? _owned;

    private SecuredTransport(ConnectionContext connection, SslStream? owned)
    {
        _connection = connection;
        _owned = owned;
        _pipes = owned is null ? null : new StreamPipes(owned);
    }

    /// <summary>The plaintext pipes. The first access starts those of a <see cref="SocketConnection"/>.</summary>
    public IDuplexPipe Pipes => _pipes ?? _connection.Transport;

    public bool IsEncrypted { get; private init; }

    /// <summary>The remote side's certificate, or null.</summary>
    public X509Certificate2? Certificate { get; internal init; }

    /// <summary>Disposes the TLS stream, ignoring errors of a broken connection.</summary>
    public async ValueTask DisposeAsync()
    {
        // The write only fills the connection's pipe. A full one belongs to a remote side that does not read.
        _ = TlsClosing.NotifyAsync(_owned);
        try
        {
            await (_owned?.DisposeAsync() ?? default);
        }
        catch (Exception broken) when (broken is IOException or ObjectDisposedException or InvalidOperationException)
        {
            // The other side is already gone.
        }
    }

    internal static SecuredTransport Plaintext(ConnectionContext connection) => new(connection, owned: null);

    /// <summary>Performs a TLS handshake directly on the connection's socket if possible, and otherwise over its pipes.</summary>
    internal static async ValueTask<SecuredTransport> AuthenticateAsync(ConnectionContext connection, Func<SslStream, Task> handshakeAsync)
    {
        if (connection is SocketConnection { HasPipes: false } socket)
        {
            SslStream direct = socket.Stream.StartTls();
            await handshakeAsync(direct);
            return new SecuredTransport(connection, owned: null) { IsEncrypted = true, Certificate = CertificateOf(direct) };
        }

        SslStream piped = new(new PipeStream(connection.Transport));
        try
        {
            await handshakeAsync(piped);
            return new SecuredTransport(connection, piped) { IsEncrypted = true, Certificate = CertificateOf(piped) };
        }
        catch
        {
            await piped.DisposeAsync();
            throw;
        }
    }

    private static X509Certificate2? CertificateOf(SslStream stream) => stream.RemoteCertificate as X509Certificate2;
}
