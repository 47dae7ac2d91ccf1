using System.IO.Pipelines;
using System.Security.Cryptography.X509Certificates;

namespace Walrus.Peers;

/// <summary>
/// A connection's plaintext pipes, with the remote certificate and the TLS stream (both null without TLS). Dispose it before the
/// connection.
/// </summary>
public readonly record struct SecuredTransport(IDuplexPipe Pipes, X509Certificate2? Certificate, Stream? Stream) : IAsyncDisposable
{
    /// <summary>Disposes the TLS stream, ignoring errors of a broken connection.</summary>
    public async ValueTask DisposeAsync()
    {
        try
        {
            await (Stream?.DisposeAsync() ?? default);
        }
        catch (Exception broken) when (broken is IOException or ObjectDisposedException or InvalidOperationException)
        {
            // The other side is already gone.
        }
    }
}
