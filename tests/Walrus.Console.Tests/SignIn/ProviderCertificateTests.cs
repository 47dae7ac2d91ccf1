using System.Security.Cryptography.X509Certificates;
using Walrus.Testing.Network;

namespace Walrus.Console.Tests.SignIn;

[Trait("Native", "yes")]
public sealed class ProviderCertificateTests
{
    [Theory]
    [InlineData("elsewhere.example", 24, true, "another host name")]
    [InlineData("localhost", -1, true, "expired")]
    [InlineData("localhost", 24, false, "private CA")]
    public async Task Discovery_AtAnInvalidCertificate_AdvisesOnlyOnItsFault(string host, int hoursLeft, bool hasCa, string advice)
    {
        using TestAuthority authority = new("company");
        TestCertificate files = authority.Issue("provider", host, DateTimeOffset.UtcNow.AddHours(hoursLeft));
        using X509Certificate2 ephemeral = X509Certificate2.CreateFromPemFile(files.Certificate, files.Key);
        using X509Certificate2 certificate = X509CertificateLoader.LoadPkcs12(ephemeral.Export(X509ContentType.Pkcs12), password: null);
        await using OpenIddictProvider provider = await OpenIddictProvider.StartAsync(certificate);

        OAuthResponse discovery = await new OAuthClient(provider.Issuer, hasCa ? authority.File : null).DiscoverAsync();

        discovery.Problem.ShouldNotBeNull().ShouldContain(advice);
        discovery.Problem.Contains("--token-ca", StringComparison.Ordinal).ShouldBe(!hasCa);
    }
}
