using Walrus.Testing.Programs;

namespace Walrus.ReadmeTests;

/// <summary>
/// The packages of a release for linux-x64, linux-x64-jit and win-x64. The linux-x64 executables are those in <c>WALRUS_PROGRAMS</c>. The
/// files of the other two targets are empty.
/// </summary>
public sealed class ReleasePackages : IAsyncLifetime
{
    private readonly Sandbox _sandbox = new();

    /// <summary>The folder of the linux-x64 executables, or null if there is none. No packages are written then.</summary>
    public static string? Programs => Environment.GetEnvironmentVariable("WALRUS_PROGRAMS");

    public string Folder => Path.Combine(_sandbox.Folder, "release");

    /// <summary>A folder with an older version of <c>walrus</c>, as one portable package like those of 0.2.</summary>
    public string OlderFolder => Path.Combine(_sandbox.Folder, "older");

    public async ValueTask InitializeAsync()
    {
        if (Programs is null)
        {
            return;
        }

        Finished packed = await _sandbox.RunAsync("/bin/bash", "-ec", $$"""
            cd '{{_sandbox.Folder}}'
            mkdir -p standalone/{linux-x64-jit,win-x64/licenses}
            ln -s '{{Programs}}' standalone/linux-x64
            touch standalone/win-x64/{walrus.exe,walrus-cli.exe,librdkafka.dll,zstd.dll}
            touch standalone/win-x64/licenses/LICENSE.txt standalone/win-x64/licenses/walrus{,-cli}.{third-party.txt,cdx.json}
            dotnet pack '{{RepositoryFile.PathOf("src/Walrus.Node")}}' --no-build --output older -property:CommitCount=1
            '{{RepositoryFile.PathOf("eng/pack")}}' release --no-build
            '{{RepositoryFile.PathOf("eng/pack-tools")}}' release standalone
            """);
        packed.ExitCode.ShouldBe(0, packed.Output + packed.Errors);
    }

    public ValueTask DisposeAsync()
    {
        _sandbox.Dispose();
        return ValueTask.CompletedTask;
    }

    public string PathOf(string id) => Directory.GetFiles(Folder, $"{id}.0.*.nupkg").ShouldHaveSingleItem(id);
}
