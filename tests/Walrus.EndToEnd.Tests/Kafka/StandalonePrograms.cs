using Walrus.EndToEnd.Tests.Kafka.Traffic;
using Walrus.Testing.Processes;

namespace Walrus.EndToEnd.Tests.Kafka;

internal static class StandalonePrograms
{
    /// <summary>Builds one of our C# programs outside the solution, and returns the path of its assembly.</summary>
    public static async Task<string> BuildAsync(string name, string folder)
    {
        File.Copy(InstalledClients.ProgramOf($"{name}.cs"), Path.Combine(folder, $"{name}.cs"));

        // The build needs the user's NuGet settings and package cache.
        Dictionary<string, string> home = new() { ["HOME"] = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile) };
        await using ChildProcess build = ChildProcess.Start("dotnet", ["build", $"{name}.cs", "-o", "out"], folder, home);
        (await build.WaitForExitAsync(Wait.LongTimeout)).ShouldBe(0, build.Output.Text);
        return Path.Combine(folder, "out", $"{name}.dll");
    }
}
