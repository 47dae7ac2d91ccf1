using Walrus.Testing;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.ArchitectureTests.Tooling;

/// <summary>A temporary folder in which a test runs the build's scripts on small inputs.</summary>
internal sealed class ScratchRepository : IDisposable
{
    private readonly TempDirectory _home = new();

    public void Dispose() => _home.Dispose();

    public string Read(string path) => File.ReadAllText(PathOf(path));

    public void Write(string path, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(PathOf(path))!);
        File.WriteAllText(PathOf(path), text);
    }

    public ChildProcess Start(string script) =>
        ChildProcess.Start("bash", ["-ec", $"cd 'work tree'; unset CI MINUTES SEED SUITES; {script}"], _home.Path);

    public async Task<Finished> RunAsync(string script)
    {
        await using ChildProcess shell = Start(script);
        return await shell.FinishAsync(TimeSpan.FromMinutes(5));
    }

    private string PathOf(string path) => Path.Combine(_home.Path, "work tree", path);
}
