using System.Security.Cryptography.X509Certificates;
using Walrus.Client;
using Walrus.Testing;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.Broker.Tests;

public sealed class AccessCliTests(SecureBroker broker) : IClassFixture<SecureBroker>
{
    [Fact]
    public async Task CertsNode_WithoutAnEarlierHost_KeepsIt()
    {
        await WalrusCli.RunAsync("certs", "node", broker.Certificates, "--node", "7=a.example");

        await WalrusCli.RunAsync("certs", "node", broker.Certificates, "--node", "7=b.example");

        using X509Certificate2 renewed =
            X509CertificateLoader.LoadCertificateFromFile(Path.Combine(broker.Certificates, "node-7/node.crt"));
        (renewed.MatchesHostname("a.example"), renewed.MatchesHostname("b.example")).ShouldBe((true, true));
    }

    [Fact]
    public async Task Put_WithCertAndKey_TellsTheTlsKeyFromTheRecordKey()
    {
        await broker.AdministerAsync("users", "login-by", "admin", "certificate");
        string certificate = (await WalrusCli.RunAsync("certs", "client", broker.Certificates, "admin")).Trim();
        string key = Path.ChangeExtension(certificate, ".key");
        string[] tls = ["--addr", broker.Address, "--ca", broker.Authority, "--cert", certificate, "--tls-key", key];

        await WalrusCli.RunAsync(["put", "logs", "a", .. tls]);
        await WalrusCli.RunAsync(["put", "--key", "customer-1", .. tls, "logs", "b"]);
        await WalrusCli.RunAsync(["topics", "list", .. tls]);
        await WalrusCli.RunAsync([.. tls, "put", "logs", "c", "-k", "customer-2"]);

        string records = await WalrusCli.RunAsync(["tail", "logs", "--output", "json", .. tls]);
        records.ShouldContain("customer-1");
        records.ShouldContain("customer-2");
        records.ShouldNotContain("client-admin");
    }

    [Fact]
    public async Task Login_WithoutTlsWhereItIsRequired_NamesTheFlag()
    {
        using TempDirectory folder = new();
        await File.WriteAllTextAsync(folder.File("password"), SecureBroker.Password);
        await using NodeProcess node = await NodeProcess.StartAsync(
            new(folder.File("data")) { Flags = ["--certs-dir", Path.Combine(broker.Certificates, "node-1")] });

        string error = await WalrusCli.FailAsync(
            "topics", "--addr", $"{node.Client}", "--user", "shop", "--password-file", folder.File("password"));

        error.ShouldMention("TLS", "--ca");
    }

    [Fact]
    public async Task Command_WithAnUnknownValueOfTheTlsVariable_DoesNotConnectInPlaintext()
    {
        using TempDirectory folder = new();
        await using ChildProcess cli = ChildProcess.Start(
            BuiltProgram.PathOf("src/Walrus.Cli", "walrus-cli"),
            ["topics", "--addr", broker.Address],
            folder.Path,
            new Dictionary<string, string> { ["WALRUS_TLS"] = "yes" });

        Finished run = await cli.FinishAsync();

        run.ExitCode.ShouldBe(2);
        run.Errors.ShouldContain("WALRUS_TLS");
    }

    [Fact]
    public async Task DeletedUser_AfterARestore_StaysRevoked()
    {
        using TempDirectory folder = new();
        await broker.AdministerAsync("users", "delete", "crawler");
        await broker.AdministerAsync("backup", folder.File("backup"));
        string certificate = (await WalrusCli.RunAsync("certs", "client", broker.Certificates, "crawler")).Trim();
        await using WalrusBroker restored =
            await WalrusBroker.StartAsync(new WalrusBrokerOptions { CertificatesDirectory = Path.Combine(broker.Certificates, "node-1") });

        await WalrusCli.RunAsync("restore", folder.File("backup"), "--addr", restored.Address, "--ca", broker.Authority);

        await using WalrusClient crawler = new(new WalrusClientOptions
        {
            Address = restored.Address,
            Security = ClientSecurity.None.WithFiles(broker.Authority, certificate, Path.ChangeExtension(certificate, ".key")),
        });
        (await Should.ThrowAsync<ServerErrorException>(crawler.TopicsAsync())).Message.ShouldBe(Protocol.AccessErrors.LogIn);
    }
}
