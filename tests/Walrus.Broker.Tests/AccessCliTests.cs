namespace Walrus.Broker.Tests;

public sealed class AccessCliTests(SecureBroker broker) : IClassFixture<SecureBroker>
{
    [Fact]
    public async Task Put_WithCertAndKey_TellsTheTlsKeyFromTheRecordKey()
    {
        string certificate = (await WalrusCli.RunAsync("certs", "client", broker.Certificates, "admin")).Trim();
        string[] tls =
            ["--addr", broker.Address, "--ca", broker.Authority, "--cert", certificate, "--key", Path.ChangeExtension(certificate, ".key")];

        await WalrusCli.RunAsync(["put", "logs", "a", .. tls]);
        await WalrusCli.RunAsync(["put", "--key", "customer-1", .. tls, "logs", "b"]);
        await WalrusCli.RunAsync([.. tls, "put", "logs", "c", "-k", "customer-2"]);

        string records = await WalrusCli.RunAsync(["tail", "logs", "--output", "json", .. tls]);
        records.ShouldContain("customer-1");
        records.ShouldContain("customer-2");
        records.ShouldNotContain("client-admin");
    }
}
