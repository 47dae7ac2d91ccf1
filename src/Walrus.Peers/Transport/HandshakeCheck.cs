using System.IO.Pipelines;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Walrus.Peers;

/// <summary>
/// Serves a certificate once, in memory. A TLS library can load a certificate and then reject it in every handshake, for example because
/// its key is too short.
/// </summary>
internal static class HandshakeCheck
{
    /// <summary>Blocks for one handshake. Does not check whether clients trust the certificate.</summary>
    /// <exception cref="CryptographicException">The handshake failed.</exception>
    public static void Run(SslStreamCertificateContext certificate, X509ChainPolicy policy)
    {
        PipeOptions options = new(useSynchronizationContext: false);
        (Pipe toServer, Pipe toClient) = (new(options), new(options));
        Exception? error = null;
        Thread server = new(() => Handshake(
            new Pipes(toServer.Reader, toClient.Writer),
            stream => stream.AuthenticateAsServer(new SslServerAuthenticationOptions { ServerCertificateContext = certificate })));
        server.UnsafeStart();
        Handshake(new Pipes(toClient.Reader, toServer.Writer), stream => stream.AuthenticateAsClient(new SslClientAuthenticationOptions
        {
            TargetHost = "",
            CertificateChainPolicy = policy,
            RemoteCertificateValidationCallback = (_, served, _, _) => certificate.TargetCertificate.Equals(served),
        }));
        server.Join();
        if (error is not null)
        {
            throw new CryptographicException(
                $"A TLS handshake with the certificate fails ({error.GetBaseException().Message}). Use an ECDSA P-256 key, or an RSA key "
                    + "of at least 2048 bits.",
                error);
        }

        void Handshake(Pipes pipes, Action<SslStream> authenticate)
        {
            try
            {
                using SslStream stream = new(new PipeStream(pipes));
                authenticate(stream);
            }
            catch (Exception failure)
            {
                _ = Interlocked.CompareExchange(ref error, failure, null);
            }

            pipes.Output.Complete();
        }
    }

    private sealed record Pipes(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
