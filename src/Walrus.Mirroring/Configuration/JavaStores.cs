using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Walrus.Mirroring.Configuration;

/// <summary>Reads Java's stores as PEM. The content tells the format, because Java reads PKCS #12 under the type JKS too.</summary>
internal static class JavaStores
{
    private const int StoreBytesMax = 16 * 1024 * 1024;

    /// <summary>A copy of Java's own truststore can have more certificates than the default limit.</summary>
    private static readonly Pkcs12LoaderLimits StoreLimits = new() { MaxCertificates = 1_000 };

    public static string ReadTruststore(string path, string? password) => Read("ssl.truststore", path, password, PemOf);

    /// <summary>Returns the private key and its chain. A keystore can also have trusted certificates, which Java does not send.</summary>
    public static string ReadKeystore(string path, string? password) => Read("ssl.keystore", path, password, IdentityOf);

    private static string PemOf(IEnumerable<X509Certificate2> certificates) =>
        string.Concat(certificates.Select(static certificate => certificate.ExportCertificatePem()));

    private static string IdentityOf(X509Certificate2Collection store)
    {
        X509Certificate2[] withKeys = [.. store.Where(static certificate => certificate.HasPrivateKey)];
        if (withKeys.Length == 0)
        {
            throw SourceProperties.Invalid("the keystore has no private key");
        }

        if (withKeys.Length > 1)
        {
            throw SourceProperties.Invalid(
                $"the keystore has {withKeys.Length} private keys: copy the one for this source to a store of its own with "
                    + "`keytool -importkeystore -srcalias NAME`");
        }

        var own = withKeys[0];
        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.DisableCertificateDownloads = true;
        chain.ChainPolicy.ExtraStore.AddRange(store);
        _ = chain.Build(own); // Only the order matters here. The source decides whether it trusts the chain.
        using var key = own.GetRSAPrivateKey() ?? (AsymmetricAlgorithm?)own.GetECDsaPrivateKey();
        return PemOf(chain.ChainElements.Select(static element => element.Certificate)) + key?.ExportPkcs8PrivateKeyPem();
    }

    private static string Read(string name, string path, string? password, Func<X509Certificate2Collection, string> export)
    {
        X509Certificate2Collection store = [];
        try
        {
            if (new FileInfo(path).Length > StoreBytesMax)
            {
                throw new IOException("it exceeds 16 MiB");
            }

            var bytes = File.ReadAllBytes(path);
            if (bytes is [0xFE, 0xED, 0xFE, 0xED, ..] or [0xCE, 0xCE, 0xCE, 0xCE, ..])
            {
                throw SourceProperties.Invalid(
                    $"{name}.location is a JKS file: convert it with "
                        + $"`keytool -importkeystore -srckeystore {path} -destkeystore store.p12 -deststoretype PKCS12`");
            }

            if (bytes is not [0x30, ..])
            {
                return Encoding.UTF8.GetString(bytes);
            }

            store = X509CertificateLoader.LoadPkcs12Collection(bytes, password, X509KeyStorageFlags.Exportable, StoreLimits);
            return export(store);
        }
        catch (Exception failure)
            when (failure is IOException or UnauthorizedAccessException or ArgumentException or CryptographicException)
        {
            var hint = failure is CryptographicException ? $" (check {name}.password)" : "";
            throw SourceProperties.Invalid($"cannot read {name}.location{hint}: {failure.Message}");
        }
        finally
        {
            foreach (var certificate in store)
            {
                certificate.Dispose();
            }
        }
    }
}
