using System.Collections.Concurrent;
using System.Globalization;
using System.IO.Pipelines;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Connections;

namespace Walrus.Peers;

/// <summary>
/// Mutual TLS between nodes: both sides show a certificate, and each accepts only what its certificate authority has signed. A node's certificate is for
/// server and client use and names the node as DNS name <c>walrus-node-ID</c> (subject alternative name); so a node cannot pass for another.
/// </summary>
public sealed class PeerTls : IDisposable
{
    private const byte TlsHandshake = 0x16; // A frame begins with a letter.

    private readonly ConcurrentDictionary<NodeId, bool> _withoutTls = [];
    private volatile Certificates _now;

    private PeerTls(Certificates read) => _now = read;

    /// <summary>
    /// True while a cluster changes over: nodes without TLS are served, too, and are dialled without it when they do not understand it. False by default.
    /// </summary>
    public bool TakesPlain { get; init; }

    /// <summary>When the node's own certificate expires.</summary>
    public DateTimeOffset Expires => new(_now.Own.NotAfter);

    /// <summary>The subjects of the trusted certificate authorities.</summary>
    public IEnumerable<string> AuthoritySubjects => _now.Authorities.Select(static authority => authority.Subject);

    /// <summary>
    /// Reads PEM files: the node's certificate and those that lead from it to an authority, its private key without a password, and the authorities to trust.
    /// </summary>
    /// <exception cref="System.Security.Cryptography.CryptographicException">
    /// A file holds something else, or key and certificate do not belong together.
    /// </exception>
    /// <exception cref="IOException">A file cannot be read.</exception>
    public static PeerTls FromPemFiles(string certificatePath, string keyPath, string authoritiesPath, bool takesPlain = false) =>
        new(Read(certificatePath, keyPath, authoritiesPath)) { TakesPlain = takesPlain };

    /// <summary>
    /// Handshakes from now on use these; connections that stand go on. The old ones are not released, because handshakes may have them in use.
    /// </summary>
    /// <exception cref="System.Security.Cryptography.CryptographicException">As <see cref="FromPemFiles"/>: the old ones stay in use.</exception>
    /// <exception cref="IOException">A file cannot be read: the old ones stay in use.</exception>
    public void Reread(string certificatePath, string keyPath, string authoritiesPath) => _now = Read(certificatePath, keyPath, authoritiesPath);

    /// <summary>Releases the certificates; the network that uses them must have stopped.</summary>
    public void Dispose()
    {
        Certificates now = _now;
        now.Own.Dispose();
        foreach (X509Certificate2 other in now.Between.Concat(now.Authorities))
        {
            other.Dispose();
        }
    }

    /// <summary>The DNS name that a node's certificate must have.</summary>
    internal static string NameOf(NodeId node) => string.Create(CultureInfo.InvariantCulture, $"walrus-node-{node.Value}");

    /// <summary>TLS over a connection that was dialled. Null settings: the connection as it is.</summary>
    /// <exception cref="AuthenticationException">The other side's certificate is not trusted or names another node.</exception>
    /// <exception cref="IOException">The other side does not speak TLS, or went away.</exception>
    internal static async ValueTask<SecuredTransport> DialAsync(PeerTls? tls, ConnectionContext connection, NodeId expected, CancellationToken cancellationToken)
    {
        if (tls is null || tls._withoutTls.TryRemove(expected, out _))
        {
            return new SecuredTransport(connection.Transport, null, null);
        }

        SslClientAuthenticationOptions options = new()
        {
            TargetHost = NameOf(expected),
            ClientCertificateContext = tls._now.OwnContext(),
            CertificateChainPolicy = tls._now.ChainPolicy(),
        };
        if (expected.IsNone)
        {
            options.RemoteCertificateValidationCallback = static (_, _, _, errors) => (errors & ~SslPolicyErrors.RemoteCertificateNameMismatch) == SslPolicyErrors.None;
        }

        SslStream stream = new(new PipeStream(connection.Transport));
        try
        {
            return await AuthenticateAsync(stream, stream.AuthenticateAsClientAsync(options, cancellationToken));
        }
        catch (Exception misunderstood) when (tls.TakesPlain && misunderstood is IOException or AuthenticationException)
        {
            tls._withoutTls[expected] = true; // The next attempt is made without.
            throw;
        }
    }

    /// <summary>TLS over a connection that was accepted; the node's name is checked when it has introduced itself (<see cref="Names"/>).</summary>
    /// <exception cref="AuthenticationException">The other side's certificate is missing or not trusted.</exception>
    /// <exception cref="IOException">The other side does not speak TLS, or went away.</exception>
    internal static async ValueTask<SecuredTransport> AcceptAsync(PeerTls? tls, ConnectionContext connection, CancellationToken cancellationToken) =>
        tls is null || (tls.TakesPlain && await IsPlainAsync(connection.Transport.Input, cancellationToken))
            ? new SecuredTransport(connection.Transport, null, null)
            : await tls.ServeAsync(connection.Transport, accepts: null, cancellationToken);

    /// <summary>TLS over a connection of a client, which may show a certificate of the same authorities, and need not.</summary>
    /// <exception cref="AuthenticationException">The client's certificate is not trusted, or the client does not trust this node's.</exception>
    /// <exception cref="IOException">The client went away.</exception>
    public ValueTask<SecuredTransport> AcceptClientAsync(IDuplexPipe pipes, CancellationToken cancellationToken) =>
        ServeAsync(pipes, static (_, certificate, _, errors) => certificate is null || errors == SslPolicyErrors.None, cancellationToken);

    /// <summary>The called side of TLS. It asks for a certificate, and needs a trusted one unless <paramref name="accepts"/> says otherwise.</summary>
    private async ValueTask<SecuredTransport> ServeAsync(IDuplexPipe pipes, RemoteCertificateValidationCallback? accepts, CancellationToken cancellationToken)
    {
        SslServerAuthenticationOptions options = new()
        {
            ServerCertificateContext = _now.OwnContext(),
            ClientCertificateRequired = true,
            RemoteCertificateValidationCallback = accepts,
            CertificateChainPolicy = _now.ChainPolicy(),
        };
        SslStream stream = new(new PipeStream(pipes));
        return await AuthenticateAsync(stream, stream.AuthenticateAsServerAsync(options, cancellationToken));
    }

    private static async ValueTask<bool> IsPlainAsync(PipeReader input, CancellationToken cancellationToken)
    {
        ReadResult read = await input.ReadAsync(cancellationToken);
        bool isPlain = read.Buffer.IsEmpty || read.Buffer.FirstSpan[0] != TlsHandshake;
        input.AdvanceTo(read.Buffer.Start);
        return isPlain;
    }

    /// <summary>Whether a connection may speak for a node. Without TLS any may; a guest has no name.</summary>
    internal static bool Names(PeerTls? tls, X509Certificate2? certificate, NodeId node) =>
        tls is null || node.IsNone || (certificate is null && tls.TakesPlain)
        || (certificate is not null && certificate.MatchesHostname(NameOf(node), allowWildcards: false, allowCommonName: false));

    private static async ValueTask<SecuredTransport> AuthenticateAsync(SslStream stream, Task authenticating)
    {
        try
        {
            await authenticating;
            X509Certificate2? certificate = stream.RemoteCertificate as X509Certificate2;
            return new SecuredTransport(new StreamPipes(stream), certificate, stream);
        }
        catch
        {
            await stream.DisposeAsync();
            throw;
        }
    }

    private static Certificates Read(string certificatePath, string keyPath, string authoritiesPath)
    {
        X509Certificate2Collection authorities = [];
        authorities.ImportFromPemFile(authoritiesPath);
        X509Certificate2Collection chain = [];
        chain.ImportFromPemFile(certificatePath);
        X509Certificate2 own = X509Certificate2.CreateFromPemFile(certificatePath, keyPath);
        if (OperatingSystem.IsWindows())
        {
            // Schannel rejects the ephemeral key of a PEM import. A PKCS #12 import stores the key until the certificate is disposed.
            using X509Certificate2 ephemeral = own;
            own = X509CertificateLoader.LoadPkcs12(ephemeral.Export(X509ContentType.Pkcs12), password: null);
        }

        return new Certificates(own, [.. chain.Skip(1)], authorities);
    }

    /// <summary>What a handshake uses.</summary>
    /// <param name="Own">The node's own, with its private key.</param>
    /// <param name="Between">Those that lead from it to an authority.</param>
    /// <param name="Authorities">The trusted authorities.</param>
    private sealed record Certificates(X509Certificate2 Own, X509Certificate2Collection Between, X509Certificate2Collection Authorities)
    {
        public SslStreamCertificateContext OwnContext() => SslStreamCertificateContext.Create(Own, [.. Between, .. Authorities], offline: true);

        public X509ChainPolicy ChainPolicy()
        {
            // The remote side chooses the URLs in its certificate, so neither issuers nor revocation lists are downloaded.
            X509ChainPolicy policy = new()
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
                DisableCertificateDownloads = true,
            };
            policy.CustomTrustStore.AddRange(Authorities);
            return policy;
        }
    }
}
