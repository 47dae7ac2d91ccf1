using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Walrus.Testing;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.CrashTests.Refusals;

public sealed class CertificateStartTests : IDisposable
{
    private const string ServerUse = "1.3.6.1.5.5.7.3.1";
    private const string ClientUse = "1.3.6.1.5.5.7.3.2";

    private readonly TempDirectory _folder = new();

    private string[] Flags =>
        ["--data-dir", _folder.File("data"), "--certs-dir", _folder.Path, "--client-port", "0", "--raft-port", "0", "--no-http"];

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Start_CertificateThatCannotBeServed_FailsWithTheCause()
    {
        WriteCertificate(keyBits: 512, validDays: 1, ServerUse);

        Finished run = await NodeProcess.RunToEndAsync(Flags);

        run.ExitCode.ShouldBe(1, run.Errors);
        run.Errors.Split('\n').Single(static line => line.StartsWith("walrus: ", StringComparison.Ordinal)).ShouldContain("handshake");
    }

    [Theory]
    [InlineData(-1, ServerUse, "expired")]
    [InlineData(1, ClientUse, "server authentication")]
    public async Task Start_CertificateThatVerifyingClientsReject_LogsTheCause(int validDays, string use, string cause)
    {
        WriteCertificate(2048, validDays, use);

        await using ChildProcess broker = ChildProcess.Start(BuiltProgram.PathOf("src/Walrus.Node", "walrus"), Flags, _folder.Path);

        (await broker.Errors.FindAsync(static line => line.Contains("[1419]", StringComparison.Ordinal))).ShouldContain(cause);
    }

    [Fact]
    public async Task Tls_ForAnAccountWithoutAHome_WorksInTheBrokerAndTheCli()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess && File.Exists("/usr/bin/setpriv"), "Needs root and setpriv.");
        WriteCertificate(2048, 1, ServerUse);
        await using ChildProcess broker = StartWithoutHome(BuiltProgram.PathOf("src/Walrus.Node", "walrus"), Flags);
        string ready = await broker.Output.FindAsync(static line => line.StartsWith("walrus ready", StringComparison.Ordinal));

        await using ChildProcess cli = StartWithoutHome(
            BuiltProgram.PathOf("src/Walrus.Cli", "walrus-cli"),
            ["put", "logs", "herring", "--ca", "ca.crt", "--timeout", "1m", "--addr", ready.Split(' ', '=')[3]]);

        (await cli.FinishAsync()).ShouldBe(new Finished(0, "OK", ""));
    }

    /// <summary>The account has no entry in /etc/passwd. The capability lets it read a checkout that only root can read.</summary>
    private ChildProcess StartWithoutHome(string program, string[] arguments) => ChildProcess.Start(
        "env",
        [
            "-u", "HOME", "setpriv", "--reuid", "61234", "--securebits", "+no_setuid_fixup", "--inh-caps", "+dac_override",
            "--ambient-caps", "+dac_override", program, .. arguments,
        ],
        _folder.Path);

    private void WriteCertificate(int keyBits, int validDays, string use)
    {
        using RSA key = RSA.Create(keyBits);
        CertificateRequest request = new("CN=127.0.0.1", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid(use)], critical: false));
        DateTimeOffset now = TimeProvider.System.GetUtcNow();
        using X509Certificate2 certificate = request.CreateSelfSigned(now.AddDays(-2), now.AddDays(validDays));
        File.WriteAllText(_folder.File("ca.crt"), certificate.ExportCertificatePem());
        File.WriteAllText(_folder.File("node.crt"), certificate.ExportCertificatePem());
        File.WriteAllText(_folder.File("node.key"), key.ExportPkcs8PrivateKeyPem());
    }
}
