using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Walrus.Client;

/// <summary>How a client proves its identity, and whether others on the way can read along.</summary>
public sealed record ClientSecurity
{
    /// <summary>No login and no TLS.</summary>
    public static ClientSecurity None { get; } = new();

    /// <summary>The user; null for a client that does not log in.</summary>
    public string? User { get; init; }

    /// <summary>The user's password. It is proved by SCRAM, and never sent.</summary>
    public string? Password { get; init; }

    /// <summary>
    /// Where tokens (JWT) come from, for clusters that take those of a login service: asked for each new connection, and when a token has ended. In place of
    /// user and password; needs TLS, or a broker on this machine.
    /// </summary>
    public Func<CancellationToken, ValueTask<string>>? Token { get; init; }

    /// <summary>True for connections with TLS.</summary>
    public bool UseTls { get; init; }

    /// <summary>The authorities that a broker's certificate may come from; null for those that the machine trusts.</summary>
    public X509Certificate2Collection? Authorities { get; init; }

    /// <summary>The client's own certificate with its key, for clusters that tell users by theirs; null for none.</summary>
    public X509Certificate2? Certificate { get; init; }

    /// <summary>The intermediate certificates that are sent with <see cref="Certificate"/>; null for none.</summary>
    public X509Certificate2Collection? Intermediates { get; init; }

    /// <summary>With files as <c>walrus-cli certs</c> makes them. Any of them turns TLS on.</summary>
    /// <param name="authorities">PEM: the authorities to trust; null for those of the machine.</param>
    /// <param name="certificate">PEM: the client's certificate, followed by any intermediates; null for none.</param>
    /// <param name="key">PEM: its key without a password; null when it is in the same file.</param>
    /// <exception cref="CryptographicException">A file holds something else.</exception>
    /// <exception cref="IOException">A file cannot be read.</exception>
    public ClientSecurity WithFiles(string? authorities, string? certificate = null, string? key = null)
    {
        X509Certificate2Collection? trusted = null;
        if (authorities is not null)
        {
            trusted = [];
            trusted.ImportFromPemFile(authorities);
        }

        ClientSecurity security = this with { UseTls = true, Authorities = trusted ?? Authorities };
        if (certificate is null)
        {
            return security;
        }

        X509Certificate2 own = X509Certificate2.CreateFromPemFile(certificate, key);
        if (OperatingSystem.IsWindows())
        {
            // Schannel rejects the ephemeral key of a PEM import. A PKCS #12 import stores the key until the certificate is disposed.
            using X509Certificate2 ephemeral = own;
            own = X509CertificateLoader.LoadPkcs12(ephemeral.Export(X509ContentType.Pkcs12), password: null);
        }

        X509Certificate2Collection chain = [];
        chain.ImportFromPemFile(certificate);
        return security with { Certificate = own, Intermediates = [.. chain.Skip(1)] };
    }

    /// <summary>What a handshake with a broker at <paramref name="host"/> uses.</summary>
    internal SslClientAuthenticationOptions ForHost(string host)
    {
        SslClientAuthenticationOptions options = new() { TargetHost = host };
        if (Authorities is { } authorities)
        {
            options.CertificateChainPolicy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
            options.CertificateChainPolicy.CustomTrustStore.AddRange(authorities);
        }

        if (Certificate is { } own)
        {
            options.ClientCertificateContext = SslStreamCertificateContext.Create(own, Intermediates, offline: true);
        }

        return options;
    }
}
