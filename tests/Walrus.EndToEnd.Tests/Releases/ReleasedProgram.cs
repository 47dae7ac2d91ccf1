using Microsoft.VisualBasic.FileIO;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Releases;

/// <summary>A program of the folder <c>Programs</c>, compiled against a release's packages, beside one set of Walrus libraries.</summary>
internal sealed class ReleasedProgram(string folder)
{
    /// <summary>The program takes this sample's name, so that it can replace the sample in its output folder.</summary>
    private const string Assembly = "Walrus.Samples.Service.dll";

    /// <summary>Compiles <paramref name="file"/> into <paramref name="folder"/>, with the release's libraries.</summary>
    public static async Task<ReleasedProgram> PublishAsync(OlderBuild release, string file, string folder)
    {
        string source = RepositoryFile.Read($"tests/Walrus.EndToEnd.Tests/Releases/Programs/{file}");
        await release.PublishAgainstPackagesAsync(Path.GetFileNameWithoutExtension(Assembly), source, folder);
        return new ReleasedProgram(folder);
    }

    /// <summary>Copies the compiled program and this build's libraries to <paramref name="target"/>.</summary>
    public ReleasedProgram WithTheseLibraries(string target)
    {
        FileSystem.CopyDirectory(Path.GetDirectoryName(BuiltProgram.PathOf("samples/Service", Assembly))!, target);
        File.Copy(Path.Combine(folder, Assembly), Path.Combine(target, Assembly), overwrite: true);
        return new ReleasedProgram(target);
    }

    /// <summary>Passes the address of node 1 before <paramref name="arguments"/>, and returns the output.</summary>
    public async Task<string> RunAsync(TestCluster cluster, params string[] arguments)
    {
        await using ChildProcess program = ChildProcess.Start("dotnet", [Assembly, cluster.ClientAddress(1), .. arguments], folder);
        (await program.WaitForExitAsync()).ShouldBe(0, program.Errors.Text);
        return program.Output.Text;
    }

    /// <summary>Like <see cref="RunAsync"/>, but ends the program once its log has the text.</summary>
    public async Task RunUntilLoggedAsync(TestCluster cluster, string text, params string[] arguments)
    {
        await using ChildProcess program = ChildProcess.Start("dotnet", [Assembly, cluster.ClientAddress(1), .. arguments], folder);
        await Wait.UntilAsync(
            () => Task.FromResult(program.Errors.Text.Contains(text, StringComparison.Ordinal)), text, () => program.Errors.Text);
    }
}
