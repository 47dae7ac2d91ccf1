using System.Diagnostics;
using Walrus.Testing;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Releases;

/// <summary>
/// Builds a released broker from this repository's history in a temporary folder. A variable such as <c>WALRUS_RELEASE_0_3_2219</c> may
/// name a <c>walrus</c> that is already built.
/// </summary>
public abstract class OlderBuild(string version, FormatLevel level) : IAsyncLifetime
{
    private static readonly TimeSpan BuildMax = TimeSpan.FromMinutes(15);

    private readonly TempDirectory _directory = new();

    /// <summary>The broker's executable. The CLI is beside it.</summary>
    public string Program { get; private set; } = "";

    /// <summary>The newest format level that the release supports.</summary>
    public FormatLevel Level => level;

    public static string CommitOf(string version) => File.ReadLines(RepositoryFile.PathOf("eng/released-versions"))
        .Select(static line => line.Split(' ')).Single(fields => fields[0] == version)[1];

    public async ValueTask InitializeAsync()
    {
        if (Environment.GetEnvironmentVariable($"WALRUS_RELEASE_{version.Replace('.', '_')}") is { Length: > 0 } built)
        {
            Program = built;
            return;
        }

        string output = _directory.File("out");
        await PublishAsync("src/Walrus.Node", output);
        await PublishAsync("src/Walrus.Cli", output);
        Program = Path.Combine(output, "walrus");
    }

    /// <summary>Builds one of the release's projects.</summary>
    public async Task PublishAsync(string project, string output) => await BuildAsync("publish", await CheckOutAsync(project), output);

    /// <summary>Packs the release's client, and publishes a program that references only that package.</summary>
    public async Task PublishAgainstPackagesAsync(string assemblyName, string source, string output)
    {
        (string feed, string project) = (_directory.File("feed"), Directory.CreateDirectory(_directory.File(assemblyName)).FullName);
        foreach (string library in (string[])["Primitives", "Protocol", "Security", "Client"])
        {
            await BuildAsync("pack", await CheckOutAsync($"src/Walrus.{library}"), feed, $"-p:CommitCount={Version.Parse(version).Build}");
        }

        await File.WriteAllTextAsync(Path.Combine(project, "Program.cs"), source);
        await File.WriteAllTextAsync(Path.Combine(project, $"{assemblyName}.csproj"), $"""
            <Project Sdk="Microsoft.NET.Sdk.Web">
              <PropertyGroup>
                <TargetFramework>net11.0</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
                <Nullable>enable</Nullable>
                <RestoreAdditionalProjectSources>../feed</RestoreAdditionalProjectSources>
                <RestorePackagesPath>../packages</RestorePackagesPath>
              </PropertyGroup>
              <ItemGroup>
                <PackageReference Include="Walrus.Client" Version="[{version}]" />
              </ItemGroup>
            </Project>
            """);
        await BuildAsync("publish", project, output);
    }

    public async ValueTask DisposeAsync()
    {
        if (Directory.Exists(_directory.File("tree")))
        {
            await RunAsync("git", "-C", RepositoryFile.PathOf("."), "worktree", "remove", "--force", _directory.File("tree"));
        }

        _directory.Dispose();
    }

    private async Task<string> CheckOutAsync(string project)
    {
        string tree = _directory.File("tree");
        if (!Directory.Exists(tree))
        {
            await RunAsync("git", "-C", RepositoryFile.PathOf("."), "worktree", "add", "--detach", tree, CommitOf(version));
            await RunAsync(RepositoryFile.PathOf("eng/adapt-release"), tree);
        }

        return Path.Combine(tree, project);
    }

    private static Task BuildAsync(string verb, string project, string output, params string[] properties) => RunAsync(
        "dotnet",
        [verb, project, "-c", "Release", "-o", output, "-v", "quiet", "-p:RunAnalyzers=false", "--disable-build-servers", .. properties]);

    private static async Task RunAsync(string program, params IReadOnlyList<string> arguments)
    {
        using CancellationTokenSource timeout = new(BuildMax);
        ProcessTextOutput result = await Process.RunAndCaptureTextAsync(program, arguments, timeout.Token);
        if (result.ExitStatus.ExitCode != 0)
        {
            throw new InvalidOperationException(
                $"{program} {string.Join(' ', arguments)} ended with {result.ExitStatus.ExitCode}.\n"
                    + $"{result.StandardOutput}{result.StandardError}");
        }
    }
}

public sealed class LevelFiveBuild() : OlderBuild("0.3.2219", FormatLevel.Five);
