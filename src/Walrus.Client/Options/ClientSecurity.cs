using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Walrus.Client;

/// <summary>Authentication and TLS settings.</summary>
public sealed record ClientSecurity
{
    /// <summary>No login and no TLS.</summary>
    public static ClientSecurity None { get; } = new();

    /// <summary>The user; null for a client that does not log in.</summary>
    public string? User { get; init; }

    /// <summary>The password for SCRAM authentication. It is never sent to the broker.</summary>
    public string? Password { get; init; }

    /// <summary>
    /// Supplies a JWT instead of a user name and password. Called for each new connection and after a token expires. Requires TLS or a
    /// local broker.
    /// </summary>
    public Func<CancellationToken, ValueTask<string>>? Token { get; init; }

    /// <summary>True for connections with TLS.</summary>
    public bool UseTls { get; init; }

    /// <summary>The trusted CA certificates, or null for the system trust store.</summary>
    public X509Certificate2Collection? Authorities { get; init; }

    /// <summary>The client certificate and private key for mutual TLS, or null.</summary>
    public X509Certificate2? Certificate { get; init; }

    /// <summary>The intermediate certificates that are sent with <see cref="Certificate"/>; null for none.</summary>
    public X509Certificate2Collection? Intermediates { get; init; }

    /// <summary>The certificate errors that the user has chosen to accept. Only a mirror's source sets them.</summary>
    internal SslPolicyErrors IgnoredErrors { get; init; }

    /// <summary>Returns a copy with TLS enabled and certificates loaded from PEM files.</summary>
    /// <param name="authorities">The PEM file with the trusted CA certificates, or null for the system trust store.</param>
    /// <param name="certificate">The PEM file with the client certificate, followed by any intermediates. Null for none.</param>
    /// <param name="key">The PEM file with the unencrypted private key, or null if the key is in the certificate file.</param>
    /// <exception cref="CryptographicException">A file is not valid PEM, or the key is not the certificate's.</exception>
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

        X509Certificate2 own = LoadWithKey(certificate, key);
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

    /// <summary>Returns the user, the use of TLS and the certificate's subject, without any secret.</summary>
    public override string ToString() =>
        $"{nameof(ClientSecurity)} {{ User = {User}, UseTls = {UseTls}, Certificate = {Certificate?.Subject} }}";

    /// <summary>Builds the TLS handshake options for <paramref name="host"/>.</summary>
    internal SslClientAuthenticationOptions ForHost(string host)
    {
        CertificateStores.Initialize();
        SslClientAuthenticationOptions options = new() { TargetHost = host };
        if (IgnoredErrors != SslPolicyErrors.None)
        {
            options.RemoteCertificateValidationCallback = (_, _, _, errors) => (errors & ~IgnoredErrors) == SslPolicyErrors.None;
        }

        if (Authorities is { } authorities)
        {
            options.CertificateChainPolicy =
                new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
            options.CertificateChainPolicy.CustomTrustStore.AddRange(authorities);
        }

        if (Certificate is { } own)
        {
            options.ClientCertificateContext = SslStreamCertificateContext.Create(own, Intermediates, offline: true);
        }

        return options;
    }

    private static X509Certificate2 LoadWithKey(string certificate, string? key)
    {
        try
        {
            return X509Certificate2.CreateFromPemFile(certificate, key);
        }
        catch (Exception invalid) when (invalid is CryptographicException or ArgumentException { ParamName: "privateKey" })
        {
            throw new CryptographicException(
                $"The key in {key ?? certificate} does not match the certificate in {certificate}, or one of them is not valid PEM. "
                    + "Use that certificate's unencrypted key.",
                invalid);
        }
    }
}
