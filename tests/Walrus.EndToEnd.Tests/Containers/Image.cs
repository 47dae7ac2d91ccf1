using System.Text.Json;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Containers;

/// <summary>The instructions of the Dockerfile's last stage.</summary>
internal static class Image
{
    private static readonly string[] Lines = RepositoryFile.Read("Dockerfile").Split("\nFROM ")[^1].Split('\n');

    public static int User => int.Parse(After("ARG APP_UID="));

    public static string[] EntryPoint => ParseCommand(After("ENTRYPOINT "));

    public static string[] HealthCheck => ParseCommand(After("HEALTHCHECK ").Split(" CMD ")[1]);

    /// <summary>Omits PATH, because the built programs are in two directories.</summary>
    public static IEnumerable<string> Variables =>
        After("ENV ").Split(' ').Where(static variable => !variable.StartsWith("PATH=", StringComparison.Ordinal));

    /// <summary>Returns the shell command that creates /data, for another path.</summary>
    public static string CreateData(string path) =>
        $"APP_UID={User}; {After("RUN ").Replace("/data", $"'{path}'", StringComparison.Ordinal)}";

    private static string After(string start) => Lines.Single(line => line.StartsWith(start, StringComparison.Ordinal))[start.Length..];

    private static string[] ParseCommand(string json) =>
        JsonSerializer.Deserialize<string[]>(json.Replace("/opt/walrus/ready", "/opt/eng/healthcheck", StringComparison.Ordinal))!;
}
