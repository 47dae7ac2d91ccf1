using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.IO.Pipelines;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Connections;

namespace Walrus.Peers;

/// <summary>
/// Mutual TLS between nodes. A node's certificate must chain to a configured CA, allow server and client authentication, and have the
/// subject alternative name <c>walrus-node-ID</c>, which prevents impersonation.
/// </summary>
public sealed class PeerTls : IDisposable
{
    private const byte TlsHandshake = 0x16; // The first byte of a TLS connection. Plaintext frames start with 'W'.

    private readonly ConcurrentDictionary<NodeId, bool> _withoutTls = [];
    private volatile Certificates _now;

    private PeerTls(Certificates read) => _now = read;

    /// <summary>
    /// Whether to accept plaintext connections, and to fall back to plaintext when connecting. Allows a rolling migration to TLS. False by
    /// default.
    /// </summary>
    public bool TakesPlain { get; init; }

    /// <summary>When the node's own certificate expires.</summary>
    public DateTimeOffset Expires => new(_now.Own.NotAfter);

    /// <summary>The subjects of the trusted certificate authorities.</summary>
    public IEnumerable<string> AuthoritySubjects => _now.Authorities.Select(static authority => authority.Subject);

    /// <summary>Loads the certificate chain, the unencrypted private key and the trusted CAs from PEM files.</summary>
    /// <exception cref="System.Security.Cryptography.CryptographicException">
    /// A file is invalid, the key does not match, or the TLS library cannot serve the certificate.
    /// </exception>
    /// <exception cref="IOException">A file cannot be read.</exception>
    public static PeerTls FromPemFiles(string certificatePath, string keyPath, string authoritiesPath, bool takesPlain = false) =>
        new(Read(certificatePath, keyPath, authoritiesPath)) { TakesPlain = takesPlain };

    /// <summary>
    /// Reloads the certificates for future handshakes. The old certificates are not disposed, because handshakes may be using them. On
    /// failure, throws the same exceptions as <see cref="FromPemFiles"/> and keeps the old certificates.
    /// </summary>
    public void Reread(string certificatePath, string keyPath, string authoritiesPath) =>
        _now = Read(certificatePath, keyPath, authoritiesPath);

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

    /// <summary>Performs the client TLS handshake, or returns the plain transport if <paramref name="tls"/> is null.</summary>
    /// <exception cref="AuthenticationException">The certificate is untrusted or names another node.</exception>
    /// <exception cref="IOException">The peer does not use TLS or disconnected.</exception>
    internal static async ValueTask<SecuredTransport> DialAsync(
        PeerTls? tls, ConnectionContext connection, NodeId expected, CancellationToken cancellationToken)
    {
        if (tls is null || tls._withoutTls.TryRemove(expected, out _))
        {
            return SecuredTransport.Plaintext(connection);
        }

        SslClientAuthenticationOptions options = new()
        {
            TargetHost = NameOf(expected),
            ClientCertificateContext = tls._now.OwnContext(),
            CertificateChainPolicy = tls._now.ChainPolicy(),
        };
        if (expected.IsNone)
        {
            options.RemoteCertificateValidationCallback = ValidateWithAnyName;
        }

        try
        {
            return await SecuredTransport.AuthenticateAsync(
                connection, stream => stream.AuthenticateAsClientAsync(options, cancellationToken));
        }
        catch (Exception misunderstood) when (tls.TakesPlain && misunderstood is IOException or AuthenticationException)
        {
            tls._withoutTls[expected] = true; // The next attempt uses plaintext.
            throw;
        }
    }

    /// <summary>
    /// Performs the server TLS handshake, unless the connection may use plaintext. The client's node ID is not known yet, so
    /// <see cref="Names"/> later checks it against the certificate.
    /// </summary>
    /// <exception cref="AuthenticationException">The certificate is missing or untrusted.</exception>
    /// <exception cref="IOException">The peer does not use TLS or disconnected.</exception>
    internal static async ValueTask<SecuredTransport> AcceptAsync(
        PeerTls? tls, ConnectionContext connection, CancellationToken cancellationToken)
    {
        if (tls is null || (tls.TakesPlain && await IsPlainAsync(connection, cancellationToken)))
        {
            return SecuredTransport.Plaintext(connection);
        }

        return await tls.ServeAsync(connection, accepts: null, cancellationToken);
    }

    /// <summary>
    /// Performs the server TLS handshake on a client port, and serves a client with an untrusted certificate like one without any. The
    /// transport then has no certificate, and <paramref name="untrusted"/> receives the subject, the issuer and the reason.
    /// </summary>
    /// <exception cref="AuthenticationException">The client does not trust this node's certificate.</exception>
    /// <exception cref="IOException">The client disconnected.</exception>
    [SuppressMessage("Security", "CA5359", Justification = "The transport omits an untrusted certificate, so it grants nothing.")]
    public async ValueTask<SecuredTransport> AcceptClientAsync(
        ConnectionContext connection, Action<string> untrusted, CancellationToken cancellationToken)
    {
        bool isTrusted = false;
        SecuredTransport secured = await ServeAsync(connection, Validate, cancellationToken);
        return isTrusted ? secured : secured with { Certificate = null };

        bool Validate(object sender, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
        {
            isTrusted = errors == SslPolicyErrors.None;
            if (!isTrusted && certificate is not null)
            {
                untrusted(Describe(certificate, chain));
            }

            return true;
        }
    }

    /// <summary>
    /// Authenticates as the server. Requires a trusted client certificate unless <paramref name="accepts"/> overrides validation.
    /// </summary>
    private ValueTask<SecuredTransport> ServeAsync(
        ConnectionContext connection, RemoteCertificateValidationCallback? accepts, CancellationToken cancellationToken)
    {
        SslServerAuthenticationOptions options = new()
        {
            ServerCertificateContext = _now.OwnContext(),
            ClientCertificateRequired = true,
            RemoteCertificateValidationCallback = accepts,
            CertificateChainPolicy = _now.ChainPolicy(),
        };
        return SecuredTransport.AuthenticateAsync(connection, stream => stream.AuthenticateAsServerAsync(options, cancellationToken));
    }

    /// <summary>Throws instead of returning false, because <see cref="SslStream"/> would then report no reason.</summary>
    private static bool ValidateWithAnyName(object sender, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        bool isTrusted = (errors & ~SslPolicyErrors.RemoteCertificateNameMismatch) == SslPolicyErrors.None;
        if (!isTrusted)
        {
            throw new AuthenticationException(
                $"this node does not trust the certificate {Describe(certificate, chain)}; give all nodes valid certificates from one CA");
        }

        return isTrusted;
    }

    private static string Describe(X509Certificate? certificate, X509Chain? chain)
    {
        string reasons = string.Join(", ", chain?.ChainStatus.Select(static status => status.Status) ?? []);
        return $"'{certificate?.Subject}' issued by '{certificate?.Issuer}' ({reasons})";
    }

    private static async ValueTask<bool> IsPlainAsync(ConnectionContext connection, CancellationToken cancellationToken)
    {
        if (connection is SocketConnection { HasPipes: false } socket)
        {
            bool hasInput = await socket.Stream.PeekAsync(cancellationToken);
            return !hasInput || socket.Stream.Peeked.Span[0] != TlsHandshake;
        }

        PipeReader input = connection.Transport.Input;
        ReadResult read = await input.ReadAsync(cancellationToken);
        bool isPlain = read.Buffer.IsEmpty || read.Buffer.FirstSpan[0] != TlsHandshake;
        input.AdvanceTo(read.Buffer.Start);
        return isPlain;
    }

    /// <summary>
    /// True if the certificate allows its holder to act as <paramref name="node"/>. Always true without TLS, and for a joining node without
    /// an ID.
    /// </summary>
    internal static bool Names(PeerTls? tls, X509Certificate2? certificate, NodeId node) =>
        tls is null || node.IsNone || (certificate is null && tls.TakesPlain)
        || (certificate is not null && certificate.MatchesHostname(NameOf(node), allowWildcards: false, allowCommonName: false));

    private static Certificates Read(string certificatePath, string keyPath, string authoritiesPath)
    {
        X509Certificate2Collection authorities = [];
        authorities.ImportFromPemFile(authoritiesPath);
        X509Certificate2Collection chain = [];
        chain.ImportFromPemFile(certificatePath);
        X509Certificate2 own = X509Certificate2.CreateFromPemFile(certificatePath, keyPath);
        if (OperatingSystem.IsWindows())
        {
            // Schannel (Windows TLS) rejects the ephemeral private key of a certificate loaded from PEM. Reimporting the certificate as
            // PKCS #12 persists the key until the certificate is disposed.
            using X509Certificate2 ephemeral = own;
            own = X509CertificateLoader.LoadPkcs12(ephemeral.Export(X509ContentType.Pkcs12), password: null);
        }

        Certificates read = new(own, [.. chain.Skip(1)], authorities);
        HandshakeCheck.Run(read.OwnContext(), read.ChainPolicy());
        return read;
    }

    /// <summary>The node's certificate with its private key, the intermediate certificates and the trusted CAs.</summary>
    private sealed record Certificates(X509Certificate2 Own, X509Certificate2Collection Between, X509Certificate2Collection Authorities)
    {
        public SslStreamCertificateContext OwnContext() =>
            SslStreamCertificateContext.Create(Own, [.. Between, .. Authorities], offline: true);

        public X509ChainPolicy ChainPolicy()
        {
            // Do not download issuer certificates or revocation lists, because the untrusted remote side controls their URLs.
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
