using System.Diagnostics;
using System.Runtime.Versioning;
using System.Text.RegularExpressions;
using Walrus.Testing;

namespace Walrus.ArchitectureTests.Documents;

/// <summary>Checks that the deployment files agree with each other.</summary>
public sealed class DeploymentTests
{
    [Fact]
    public void Compose_EachNode_PublishesTheListenerThatItAdvertises_AndOnlyOnTheLoopback()
    {
        string[] published = Find("docker-compose.yml", "\"(?<value>[0-9.:]+:[0-9]+)\"");
        string[] bound = Find("docker-compose.yml", "--listener host://0.0.0.0:(?<value>[0-9]+)");
        string[] advertised = Find("docker-compose.yml", "--advertised-listener host://(?<value>[0-9.:]+)");

        published.ShouldAllBe(mapping => mapping.StartsWith("127.0.0.1:", StringComparison.Ordinal));
        advertised.Zip(bound, static (outside, inside) => $"{outside}:{inside}").ShouldBeSubsetOf(published);
        advertised.Distinct().Count().ShouldBe(Find("docker-compose.yml", "--node-id (?<value>[0-9]+)").Length);
    }

    [Fact]
    public void Kubernetes_JobLabel_IsTheOneThatTheAlertRulesSelect() =>
        Find("docs/monitoring/alarms.yml", "job=\"(?<value>[a-z-]+)").Distinct()
            .ShouldBe(Find("docs/containers/kubernetes.yaml", "job: (?<value>[a-z-]+)").Distinct());

    [Fact]
    [SupportedOSPlatform("linux")]
    public async Task Makefile_InAPathWithASpace_FindsItsScripts()
    {
        using TempDirectory folder = new();
        string root = Directory.CreateDirectory(folder.File("my projects")).FullName;
        await File.WriteAllTextAsync(Path.Combine(root, "Makefile"), Repository.Read("Makefile"));

        ProcessTextOutput make = await Process.RunAndCaptureTextAsync("make", ["-n", "-C", root, "pack"]);

        make.StandardOutput.ShouldContain($"'{root}/eng/pack' '{root}/out/packages'");
    }

    private static string[] Find(string path, string pattern)
    {
        MatchCollection matches = Regex.Matches(Repository.Read(path), pattern, RegexOptions.ExplicitCapture, Regex.InfiniteMatchTimeout);
        matches.ShouldNotBeEmpty($"{path}: {pattern}");
        return [.. matches.Select(static match => match.Groups["value"].Value)];
    }
}
