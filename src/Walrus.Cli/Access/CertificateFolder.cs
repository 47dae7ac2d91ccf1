using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Walrus.Cli.Common;

namespace Walrus.Cli.Access;

/// <summary>
/// Manages a CA directory: <c>ca.crt</c> and <c>ca.key</c>, a <c>node-ID</c> directory per node, and <c>client-NAME</c> certificates and
/// keys.
/// </summary>
internal sealed class CertificateFolder(string directory, TimeProvider time)
{
    private const int SerialBytes = 16;

    private static readonly TimeSpan AuthorityLifetime = TimeSpan.FromDays(3650);
    private static readonly TimeSpan Lifetime = TimeSpan.FromDays(825); // Some TLS clients reject certificates that are valid for longer.
    private static readonly TimeSpan Early = TimeSpan.FromHours(1); // Backdates certificates to tolerate clock skew.

    private string AuthorityCertificate => Path.Combine(directory, "ca.crt");

    private string AuthorityKey => Path.Combine(directory, "ca.key");

    /// <summary>Creates the CA. Fails if one exists.</summary>
    public void Create()
    {
        if (File.Exists(AuthorityKey))
        {
            throw new CliException(
                ExitCode.Refused,
                $"{AuthorityKey} exists: use `certs node` to issue more certificates, or choose another directory for a new CA");
        }

        Directory.CreateDirectory(directory);
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new("CN=Walrus authority", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(
            certificateAuthority: true, hasPathLengthConstraint: true, pathLengthConstraint: 0, critical: true));
        request.CertificateExtensions.Add(
            new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        DateTimeOffset now = time.GetUtcNow();
        using X509Certificate2 authority = request.CreateSelfSigned(now - Early, now + AuthorityLifetime);
        WriteSecret(AuthorityKey, key.ExportPkcs8PrivateKeyPem());
        File.WriteAllText(AuthorityCertificate, authority.ExportCertificatePem() + "\n");
    }

    /// <summary>
    /// Issues a node certificate for the given host names and addresses. Returns the directory to pass as <c>--certs-dir</c>.
    /// </summary>
    public string IssueNode(long node, IEnumerable<string> hosts)
    {
        string folder = FolderOf(node);
        Directory.CreateDirectory(folder);
        string name = string.Create(CultureInfo.InvariantCulture, $"walrus-node-{node}");
        Issue(Path.Combine(folder, "node"), name, [name, "localhost", "127.0.0.1", .. hosts], isServer: true);
        File.Copy(AuthorityCertificate, Path.Combine(folder, "ca.crt"), overwrite: true);
        return folder;
    }

    /// <summary>Returns the host names and addresses in a node's certificate. A missing or invalid certificate has none.</summary>
    public string[] HostsOf(long node)
    {
        try
        {
            using X509Certificate2 issued = X509Certificate2.CreateFromPem(File.ReadAllText(Path.Combine(FolderOf(node), "node.crt")));
            return [.. issued.Extensions.OfType<X509SubjectAlternativeNameExtension>()
                .SelectMany(static names => names.EnumerateDnsNames().Concat(names.EnumerateIPAddresses().Select(static ip => $"{ip}")))];
        }
        catch (Exception error) when (error is FileNotFoundException or DirectoryNotFoundException or CryptographicException)
        {
            return [];
        }
    }

    /// <summary>Issues a client certificate and returns its path. The key is written next to it.</summary>
    public string IssueClient(string user)
    {
        string path = Path.Combine(
            directory,
            "client-" + string.Concat(user.Select(letter => char.IsLetterOrDigit(letter) || letter is '-' or '.' ? letter : '_')));
        Issue(path, user, [], isServer: false);
        return path + ".crt";
    }

    private string FolderOf(long node) => Path.Combine(directory, string.Create(CultureInfo.InvariantCulture, $"node-{node}"));

    private void Issue(string path, string name, IEnumerable<string> hosts, bool isServer)
    {
        using X509Certificate2 authority = X509Certificate2.CreateFromPemFile(AuthorityCertificate, AuthorityKey);
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        X500DistinguishedNameBuilder subject = new();
        subject.AddCommonName(name);
        CertificateRequest request = new(subject.Build(), key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(
            certificateAuthority: false, hasPathLengthConstraint: false, pathLengthConstraint: 0, critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true));
        OidCollection uses = [new Oid("1.3.6.1.5.5.7.3.2")]; // Extended key usage: client authentication.
        if (isServer)
        {
            uses.Add(new Oid("1.3.6.1.5.5.7.3.1"));
        }

        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension(uses, critical: false));
        request.CertificateExtensions.Add(
            X509AuthorityKeyIdentifierExtension.CreateFromCertificate(
                authority, includeKeyIdentifier: true, includeIssuerAndSerial: false));
        SubjectAlternativeNameBuilder names = new();
        string[] all = [.. hosts.Distinct(StringComparer.OrdinalIgnoreCase)];
        foreach (string host in all)
        {
            if (IPAddress.TryParse(host, out IPAddress? address))
            {
                names.AddIpAddress(address);
            }
            else
            {
                names.AddDnsName(host);
            }
        }

        if (all.Length > 0)
        {
            request.CertificateExtensions.Add(names.Build());
        }

        DateTimeOffset now = time.GetUtcNow();
        var last = new DateTimeOffset(authority.NotAfter);
        DateTimeOffset end = now + Lifetime < last ? now + Lifetime : last;
        using X509Certificate2 issued = request.Create(authority, now - Early, end, RandomNumberGenerator.GetBytes(SerialBytes));
        WriteSecret(path + ".key", key.ExportPkcs8PrivateKeyPem());
        File.WriteAllText(path + ".crt", issued.ExportCertificatePem() + "\n");
    }

    /// <summary>Creates the file with owner-only permissions before writing to it.</summary>
    private static void WriteSecret(string path, string text)
    {
        File.Delete(path);
        using StreamWriter writer = new(OwnerOnly.OpenWrite(path, FileMode.CreateNew));
        writer.WriteLine(text);
    }
}
