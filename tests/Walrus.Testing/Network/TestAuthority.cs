using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Walrus.Testing.Network;

/// <summary>The paths of a certificate and its key, as PEM files.</summary>
public sealed record TestCertificate(string Certificate, string Key);

/// <summary>A certificate authority for one test, and PEM files of what it signs.</summary>
public sealed class TestAuthority : IDisposable
{
    private static readonly DateTimeOffset From = DateTimeOffset.UtcNow.AddDays(-2);

    private readonly TempDirectory _folder = new();
    private readonly ECDsa _key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
    private readonly X509Certificate2 _own;
    private int _serial;

    /// <summary>Creates a root CA, or an intermediate one that <paramref name="above"/> signs.</summary>
    public TestAuthority(string name, TestAuthority? above = null)
    {
        CertificateRequest request = new($"CN={name}", _key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(
            new X509BasicConstraintsExtension(certificateAuthority: true, hasPathLengthConstraint: false, 0, critical: true));
        _own = above is null
            ? request.CreateSelfSigned(From, DateTimeOffset.UtcNow.AddDays(2))
            : request.Create(above._own, From, new DateTimeOffset(above._own.NotAfter), above.NextSerial()).CopyWithPrivateKey(_key);
        File = Write("authority", Pem);
    }

    /// <summary>The CA's certificate.</summary>
    public string Pem => _own.ExportCertificatePem() + "\n";

    /// <summary>The path of the CA's certificate.</summary>
    public string File { get; }

    /// <summary>Issues a certificate that is valid until tomorrow, or until <paramref name="until"/>.</summary>
    public TestCertificate Issue(string name, string host, DateTimeOffset? until = null, X509Extension? extension = null)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new($"CN={name}", key, HashAlgorithmName.SHA256);
        SubjectAlternativeNameBuilder names = new();
        if (IPAddress.TryParse(host, out IPAddress? address))
        {
            names.AddIpAddress(address);
        }
        else
        {
            names.AddDnsName(host);
        }

        request.CertificateExtensions.Add(names.Build());
        if (extension is not null)
        {
            request.CertificateExtensions.Add(extension);
        }

        byte[] serial = NextSerial();
        using X509Certificate2 certificate = request.Create(_own, From, until ?? DateTimeOffset.UtcNow.AddDays(1), serial);
        return new TestCertificate(
            Write($"{_serial}.crt", certificate.ExportCertificatePem() + "\n"), Write($"{_serial}.key", key.ExportPkcs8PrivateKeyPem()));
    }

    public void Dispose()
    {
        _own.Dispose();
        _key.Dispose();
        _folder.Dispose();
    }

    private byte[] NextSerial() => BitConverter.GetBytes(++_serial);

    private string Write(string name, string text)
    {
        string path = Path.Combine(_folder.Path, name);
        System.IO.File.WriteAllText(path, text);
        return path;
    }
}
