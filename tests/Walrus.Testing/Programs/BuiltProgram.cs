using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;
using Walrus.Testing.Processes;

namespace Walrus.Testing.Programs;

/// <summary>
/// Programs of this build and configuration, each in the output folder of its own project, with exactly the files that it ships with. The
/// test project must name that project as a reference that is built first (ReferenceOutputAssembly false).
/// </summary>
public static class BuiltProgram
{
    /// <summary>The executable <paramref name="name"/> of <paramref name="project"/>, a folder relative to that of Walrus.slnx.</summary>
    public static string PathOf(string project, string name)
    {
        // The platforms lane of eng/test-all substitutes other builds.
        string file = OperatingSystem.IsWindows() && Path.GetExtension(name) != ".dll" ? name + ".exe" : name;
        if (Environment.GetEnvironmentVariable("WALRUS_PROGRAMS") is { Length: > 0 } folder
            && (name is "walrus" or "walrus-cli" || File.Exists(Path.Combine(folder, file))))
        {
            return Path.Combine(folder, file);
        }

        // .../tests/X/bin/Release/net11.0/ of the tests is .../src/Y/bin/Release/net11.0/ of the program.
        string[] folders = AppContext.BaseDirectory.TrimEnd(Path.DirectorySeparatorChar).Split(Path.DirectorySeparatorChar);
        return Path.Combine([RepositoryFile.PathOf(project), .. folders[^3..], file]);
    }

    /// <summary>
    /// Returns the settings to start a program on the tests' runtime, with its three streams redirected. <paramref name="home"/> is its
    /// home and working directory, so it leaves no files elsewhere. It inherits no variable that Walrus reads, and ends
    /// with this process.
    /// </summary>
    public static ProcessStartInfo StartInfo(string program, IEnumerable<string> arguments, string home)
    {
        ProcessStartInfo start = new(program, arguments)
        {
            WorkingDirectory = home,
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            StandardOutputEncoding = Encoding.UTF8,
            StandardErrorEncoding = Encoding.UTF8,
        };
        foreach (string variable in start.Environment.Keys.Where(IsReadByWalrus).ToArray())
        {
            start.Environment.Remove(variable);
        }

        start.Environment["HOME"] = home;

        // A killed process would leave its diagnostic sockets and pipes in the temporary folder.
        start.Environment["DOTNET_EnableDiagnostics"] = "0";
        start.Environment["DOTNET_ROOT"] = Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", ".."));
        return start.EndingWithParent();
    }

    private static bool IsReadByWalrus(string variable) =>
        variable == "RUST_LOG"
        || variable.StartsWith("WALRUS_", StringComparison.Ordinal)
        || variable.StartsWith("OTEL_", StringComparison.Ordinal);
}
