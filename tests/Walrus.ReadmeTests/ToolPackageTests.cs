using System.IO.Compression;
using System.Text.Json.Nodes;
using System.Xml.Linq;
using Walrus.Testing.Programs;

namespace Walrus.ReadmeTests;

/// <summary>The tool packages of a release, installed outside the checkout and without another package source.</summary>
[Trait("Run", "long")]
[Trait("Part", "tools")]
public sealed class ToolPackageTests(ReleasePackages release) : IClassFixture<ReleasePackages>, IDisposable
{
    private const string NeedsPrograms = "Needs the executables in WALRUS_PROGRAMS. Run make test-all ARGS=tools.";

    private readonly Sandbox _sandbox = new();

    private string Options => $"--tool-path tools --source '{release.Folder}' >&2";

    /// <summary>Writes and reads a record with the installed tools. The mirror command shows that librdkafka loads.</summary>
    private string UseTools => $"""
        tools/walrus --data-dir data --client-port {_sandbox.ClientPort} --raft-port 0 --no-http 2>walrus.log >ready &
        trap "kill $!; wait $!" EXIT
        until [ -s ready ]; do kill -0 $!; sleep 0.1; done
        cli='tools/walrus-cli --addr {_sandbox.ClientAddress} --timeout 1m'
        $cli register orders
        $cli put orders 'two herrings'
        $cli get orders
        $cli mirror status {_sandbox.ClientAddress} orders | grep -q 'same cluster'
        """;

    public void Dispose() => _sandbox.Dispose();

    [Fact]
    public async Task Install_OnLinuxX64_RunsTheReleasedExecutables()
    {
        Assert.SkipWhen(ReleasePackages.Programs is null, NeedsPrograms);

        string output = await RunAsync($"""
            for tool in walrus walrus-cli; do
                dotnet tool install $tool {Options}
                cmp tools/$tool '{ReleasePackages.Programs}'/$tool
            done
            export DOTNET_ROOT=/nowhere
            {UseTools}
            """);

        output.ShouldBe("OK\nOK\ntwo herrings\n");
    }

    /// <summary>The cases are a platform that was not built, musl, and a user who selects the portable build.</summary>
    [Theory]
    [InlineData("linux-arm64", "")]
    [InlineData("linux-musl-x64", "")]
    [InlineData("linux-x64", ".any")]
    public async Task Install_WithoutAnExecutableForTheSystem_RunsThePortableBuild(string platform, string suffix)
    {
        Assert.SkipWhen(ReleasePackages.Programs is null, NeedsPrograms);

        string output = await RunAsync($"""
            for tool in walrus walrus-cli; do
                DOTNET_RUNTIME_ID={platform} dotnet tool install $tool{suffix} {Options}
                find tools -name $tool.dll -printf '%f\n'
            done
            {UseTools}
            """);

        output.ShouldBe("walrus.dll\nwalrus-cli.dll\nOK\nOK\ntwo herrings\n");
    }

    [Fact]
    public async Task Update_OfAnOlderPortableTool_ReplacesItWithTheExecutable()
    {
        Assert.SkipWhen(ReleasePackages.Programs is null, NeedsPrograms);

        string output = await RunAsync($"""
            dotnet tool install walrus --tool-path tools --source '{release.OlderFolder}' >&2
            dotnet tool update walrus {Options}
            cmp tools/walrus '{ReleasePackages.Programs}/walrus'
            tools/walrus --version
            dotnet tool uninstall walrus --tool-path tools >&2
            find tools -name 'walrus*'
            """);

        output.ShouldMatch(@"^walrus [.\d]+\n$");
    }

    [Theory]
    [InlineData("walrus")]
    [InlineData("walrus-cli")]
    public async Task Dnx_WithoutAnInstall_RunsTheTool(string tool)
    {
        Assert.SkipWhen(ReleasePackages.Programs is null, NeedsPrograms);

        string output = await RunAsync($"dotnet dnx {tool} --yes --source '{release.Folder}' -- --version");

        output.ShouldBe(await RunAsync($"'{ReleasePackages.Programs}/{tool}' --version"));
    }

    [Fact]
    public void Packages_OfSelectedPlatforms_NameOnlyThoseAndHaveOnlyTheirFiles()
    {
        Assert.SkipWhen(ReleasePackages.Programs is null, NeedsPrograms);

        foreach (string tool in (string[])["walrus", "walrus-cli"])
        {
            XDocument settings = XDocument.Parse(ReadFile(tool, "DotnetToolSettings.xml"));
            string[] named = [.. settings.Descendants("RuntimeIdentifierPackage").Select(package => package.Attribute("Id")!.Value)];
            named.Distinct().ShouldBe([$"{tool}.linux-x64", $"{tool}.win-x64", $"{tool}.any"]);
            BinariesOf(tool).ShouldBeEmpty();
            foreach (string id in named.Append(tool))
            {
                ReadFile(id, $"{id}.nuspec").ShouldMatch("commit [0-9a-f]{40}");
                ReadFile(id, "README.md").ShouldStartWith($"# {tool}\n");
            }
        }

        BinariesOf("walrus.linux-x64").ShouldBe(["walrus"]);
        BinariesOf("walrus.win-x64").ShouldBe(["walrus.exe"]);
        BinariesOf("walrus-cli.linux-x64").ShouldBe(["centos8-librdkafka.so", "librdkafka.so", "walrus-cli"]);
        BinariesOf("walrus-cli.win-x64").ShouldBe(["librdkafka.dll", "walrus-cli.exe", "zstd.dll"]);
    }

    [Fact]
    public async Task Sbom_OfTheCli_HasTheCommitsTimeAndTheBundledVersions()
    {
        Assert.SkipWhen(ReleasePackages.Programs is null, NeedsPrograms);

        JsonNode portable = JsonNode.Parse(ReadFile("walrus-cli.any", "walrus-cli.cdx.json"))!;
        JsonNode native = JsonNode.Parse(ReadFile("walrus-cli.linux-x64", "walrus-cli.cdx.json"))!;

        string committed = await RunAsync(
            $"TZ=UTC git -C '{RepositoryFile.PathOf("src")}' -c safe.directory='*' log -1 --format=%cd --date=format-local:%FT%TZ");
        $"{portable["metadata"]!["timestamp"]}".ShouldBe(committed.Trim());
        ILookup<bool, string> hasVersion =
            native["components"]!.AsArray().ToLookup(component => component!["version"] is not null, component => $"{component!["name"]}");
        string[] bundled = ["Microsoft.NETCore.App.Runtime.linux-x64", "librdkafka.redist", "openssl", "zlib", "zstd"];
        bundled.ShouldBeSubsetOf(hasVersion[true]);
        hasVersion[false].ShouldBe(["curl", "Protocol Buffers .proto files", "Google APIs .proto files"]);
    }

    private string[] BinariesOf(string id)
    {
        using ZipArchive package = ZipFile.OpenRead(release.PathOf(id));
        return
        [
            .. package.Entries.Where(entry => entry.FullName.StartsWith("tools/", StringComparison.Ordinal))
                .Select(entry => entry.Name)
                .Where(name => Path.GetExtension(name) is not (".txt" or ".json" or ".xml"))
                .Order(StringComparer.Ordinal),
        ];
    }

    private string ReadFile(string id, string name)
    {
        using ZipArchive package = ZipFile.OpenRead(release.PathOf(id));
        using StreamReader file = new(package.Entries.Single(entry => entry.Name == name).Open());
        return file.ReadToEnd();
    }

    /// <summary>Runs a script that must succeed, with the sandbox's package cache, and returns its output.</summary>
    private async Task<string> RunAsync(string script)
    {
        Finished run = await _sandbox.RunAsync("/bin/bash", "-ec", $"""
            export DOTNET_NOLOGO=1 DOTNET_GENERATE_ASPNET_CERTIFICATE=false DOTNET_CLI_TELEMETRY_OPTOUT=1
            unset NUGET_PACKAGES
            {script}
            """);
        run.ExitCode.ShouldBe(0, run.Output + run.Errors);
        return run.Output;
    }
}
