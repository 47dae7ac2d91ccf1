using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Broker.Configuration;
using Walrus.Broker.Node.Links;
using Walrus.Testing;

namespace Walrus.Node.Tests.Hosting;

/// <summary>Certificates that are renewed while the node runs.</summary>
public sealed class NodeCertificatesTests
{
    private static readonly DateTimeOffset First = new(2031, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Fact]
    public void Files_WrittenAnew_AreUsedAfterTheNextLook()
    {
        using TempDirectory directory = new();
        PeerTlsFiles files = new(directory.File("cert"), directory.File("key"), directory.File("ca"));
        Write(files, First, withKey: true);
        ManualTime time = new();
        using NodeCertificates certificates =
            NodeCertificates.BetweenNodes(files, new NodeId(1), takesPlain: false, time, NullLogger<NodeCertificates>.Instance);
        certificates.Tls.Expires.ShouldBe(First);

        Write(files, First.AddYears(1), withKey: false);
        time.Advance(NodeCertificates.CertificateLookInterval);
        certificates.Tls.Expires.ShouldBe(First, "the key to it is not written yet");
        Write(files, First.AddYears(2), withKey: true);
        certificates.Tls.Expires.ShouldBe(First);

        time.Advance(NodeCertificates.CertificateLookInterval);

        certificates.Tls.Expires.ShouldBe(First.AddYears(2));
    }

    [Fact]
    public void Files_OfWhichOneIsMissingAtTheStart_AreRefusedWithTheFlag()
    {
        using TempDirectory directory = new();

        Should.Throw<NodeStartException>(() => NodeCertificates.ForClients(
            new PeerTlsFiles(directory.File("cert"), directory.File("key"), directory.File("ca")),
            new ManualTime(),
            NullLogger<NodeCertificates>.Instance)).Message.ShouldStartWith("--certs-dir");
    }

    [Fact]
    public void Expiry_OfAFileWithSeveralCertificates_IsTheEarliestThatWasNotRenewed()
    {
        using TempDirectory directory = new();
        using ECDsa rootKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using ECDsa otherKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        string file = directory.File("ca.crt");
        File.WriteAllLines(file, [Pem("CN=root", rootKey, 1), Pem("CN=root", rootKey, 900), Pem("CN=intermediate", otherKey, 3)]);

        CertificateExpiry.Find(file).ShouldBe(new CertificateExpiry(file, "CN=intermediate", First.AddDays(3)));

        static string Pem(string subject, ECDsa key, int days)
        {
            CertificateRequest request = new(subject, key, HashAlgorithmName.SHA256);
            using X509Certificate2 certificate = request.CreateSelfSigned(First.AddYears(-5), First.AddDays(days));
            return certificate.ExportCertificatePem();
        }
    }

    private static void Write(PeerTlsFiles files, DateTimeOffset expires, bool withKey)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using X509Certificate2 certificate =
            new CertificateRequest("CN=walrus-node-1", key, HashAlgorithmName.SHA256).CreateSelfSigned(First.AddYears(-5), expires);
        File.WriteAllText(files.Certificate, certificate.ExportCertificatePem());
        File.WriteAllText(files.Authorities, certificate.ExportCertificatePem());
        if (withKey)
        {
            File.WriteAllText(files.Key, key.ExportPkcs8PrivateKeyPem());
        }
    }
}
