using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Kubernetes;

[Trait("Run", "long")]
public sealed class ChartTests
{
    internal const string NotInstalled = "Needs the programs that eng/platforms/install installs.";
    internal const string Manifest = "docs/containers/kubernetes.yaml";

    internal static string Chart => RepositoryFile.PathOf("charts/walrus");

    [SkippableFact]
    public async Task Manifest_InTheDocs_IsTheChartWithItsDefaults()
    {
        Skip.IfNot(ApiServer.IsInstalled, NotInstalled);
        await using ApiServer tools = new();

        string rendered = await tools.RunAsync("helm", "template", "walrus", Chart);

        RepositoryFile.Read(Manifest).ShouldEndWith(rendered + "\n", Case.Sensitive, "Run: make accept-manifest");
    }

    [SkippableTheory]
    [InlineData("replica=5", "replica")]
    [InlineData("tls.secret=walrus-tls", "secret")]
    [InlineData("zones.enabled=true", "1.35")]
    [InlineData("external.domain=example.test", "auth.secretName")]
    [InlineData("tier.secretName=keys", "tier.url")]
    [InlineData("serviceMonitor.enabled=true,auth.secretName=admin", "tls.secretName")]
    [InlineData("podLabels.app=shop", "podLabels")]
    [InlineData("nodeIds.2=1", "nodeIds")]
    public async Task Values_ThatCannotWork_AreRejectedByName(string values, string named)
    {
        Skip.IfNot(ApiServer.IsInstalled, NotInstalled);
        await using ApiServer tools = new();

        Finished run = await tools.TryRunAsync("helm", "template", "walrus", Chart, "--kube-version", "1.33.0", "--set", values);

        run.ExitCode.ShouldBe(1);
        run.Errors.ShouldContain(named);
    }
}
