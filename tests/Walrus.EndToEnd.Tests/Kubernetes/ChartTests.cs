using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Kubernetes;

[Trait("Run", "long")]
[Trait("Part", "kubernetes")]
public sealed class ChartTests
{
    internal const string NotInstalled = "Needs the programs that eng/platforms/install installs.";
    internal const string Manifest = "docs/containers/kubernetes.yaml";

    internal static string Chart => RepositoryFile.PathOf("charts/walrus");

    [Fact]
    public async Task Manifest_InTheDocs_IsTheChartWithItsDefaults()
    {
        Assert.SkipUnless(ApiServer.IsInstalled, NotInstalled);
        await using ApiServer tools = new();

        string rendered = await tools.RunAsync("helm", "template", "walrus", Chart, "--no-hooks");

        RepositoryFile.Read(Manifest).ShouldEndWith(rendered + "\n", Case.Sensitive, "Run: make accept-manifest");
    }

    [Theory]
    [InlineData("replicas=3")]
    [InlineData("tls.secretName=tls")]
    [InlineData("tier.url=s3://bucket/walrus,tier.secretName=tier")]
    public async Task Pods_WithAnyVolumes_CanBeDrainedAndShowWhyTheyExited(string values)
    {
        Assert.SkipUnless(ApiServer.IsInstalled, NotInstalled);
        await using ApiServer tools = new();

        string rendered = await tools.RunAsync("helm", "template", "walrus", Chart, "--set", values);

        rendered.ShouldNotContain("emptyDir");
        rendered.ShouldContain("terminationMessagePolicy: FallbackToLogsOnError");
    }

    [Theory]
    [InlineData("signIn.secretName", "--console-client-secret-file", "/etc/walrus/sign-in", "client-secret")]
    [InlineData("signIn.caSecretName", "--token-ca", "/etc/walrus/token-ca", "ca.crt")]
    public async Task Secret_ForSingleSignOn_IsMountedWhereItsFlagPoints(string value, string flag, string folder, string file)
    {
        Assert.SkipUnless(ApiServer.IsInstalled, NotInstalled);
        await using ApiServer tools = new();

        string rendered = await tools.RunAsync("helm", "template", "walrus", Chart, "--set", $"{value}=own");

        rendered.ShouldMention($"{flag}={folder}/{file}", $"mountPath: {folder},", "secretName: \"own\"", $"path: {file}");
    }

    [Theory]
    [InlineData("replicas=3", "http://log.shop.svc:8081", "8080 --user admin cluster status")]
    [InlineData("auth.open=true", "http://log.shop.svc:8081", "8080 cluster status")]
    [InlineData("tls.secretName=tls,auth.secretName=admin", "https://log.shop.svc:8081", "ca.crt --user admin cluster status")]
    public async Task Install_WithOrWithoutTls_PrintsTheAddressesAndAFirstCommand(string values, string registry, string command)
    {
        Assert.SkipUnless(ApiServer.IsInstalled, NotInstalled);
        await using ApiServer tools = new();

        string printed = await tools.RunAsync("helm", "install", "log", Chart, "--namespace=shop", "--dry-run=client", "--set", values);

        printed.ShouldMention("NOTES:", "log.shop.svc:8080", registry, "port-forward log-0", command);
    }

    [Fact]
    public async Task Password_OfANewRelease_IsGeneratedOnceAndOutlastsUpgradesAndAnUninstall()
    {
        Assert.SkipUnless(ApiServer.IsInstalled, NotInstalled);
        await using ApiServer api = new();
        await api.StartAsync();

        await api.RunAsync("helm", "install", "walrus", Chart);
        string generated = await ReadAsync();
        await api.RunAsync("helm", "upgrade", "walrus", Chart);
        await api.RunAsync("helm", "uninstall", "walrus");
        await api.RunAsync("helm", "install", "walrus", Chart);

        Convert.FromBase64String(generated).Length.ShouldBe(32);
        (await ReadAsync()).ShouldBe(generated);

        async Task<string> ReadAsync() => (string)(await api.GetAsync("secret/walrus"))["data"]!["admin-password"]!;
    }

    [Fact]
    public async Task Upgrade_OfAReleaseWithoutAPassword_FailsUntilItIsDeclaredOpen()
    {
        Assert.SkipUnless(ApiServer.IsInstalled, NotInstalled);
        await using ApiServer api = new();
        await api.StartAsync();
        await api.RunAsync("helm", "install", "walrus", Chart, "--set", "auth.open=true");

        Finished undeclared = await api.TryRunAsync("helm", "upgrade", "walrus", Chart, "--reset-values");

        undeclared.ExitCode.ShouldBe(1);
        undeclared.Errors.ShouldContain("auth.open=true");
        await api.RunAsync("helm", "upgrade", "walrus", Chart, "--set", "auth.open=true");
        (await api.TryRunAsync("kubectl", "get", "secret", "walrus")).Errors.ShouldContain("NotFound");
    }

    [Theory]
    [InlineData("replica=5", "replica")]
    [InlineData("tls.secret=walrus-tls", "secret")]
    [InlineData("zones.enabled=true", "1.35")]
    [InlineData("external.domain=example.test,auth.open=true,auth.secretName=admin", "auth.open")]
    [InlineData("tier.secretName=keys", "tier.url")]
    [InlineData("serviceMonitor.enabled=true", "tls.secretName")]
    [InlineData("podLabels.app=shop", "podLabels")]
    [InlineData("nodeIds.2=1", "nodeIds")]
    public async Task Values_ThatCannotWork_AreRejectedByName(string values, string named)
    {
        Assert.SkipUnless(ApiServer.IsInstalled, NotInstalled);
        await using ApiServer tools = new();

        Finished run = await tools.TryRunAsync("helm", "template", "walrus", Chart, "--kube-version", "1.33.0", "--set", values);

        run.ExitCode.ShouldBe(1);
        run.Errors.ShouldContain(named);
    }
}
