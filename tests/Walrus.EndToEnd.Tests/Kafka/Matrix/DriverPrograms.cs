using System.Runtime.InteropServices;
using Walrus.EndToEnd.Tests.Kafka.Traffic;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Kafka.Matrix;

/// <summary>Builds and starts the programs in Programs/drivers, with the runtimes and libraries that eng/kafka-clients installs.</summary>
internal static class DriverPrograms
{
    public static string? KcatMissing =>
        (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':').Any(static folder => File.Exists(Path.Combine(folder, "kcat")))
            ? null
            : InstalledClients.Missing("kcat");

    public static string? GoMissing => !File.Exists(Runtime("go")) ? InstalledClients.Missing("Go")
        : !Directory.Exists(GoVendor) ? "the Go clients are missing: run eng/kafka-clients with a module proxy, or set KAFKA_GO_VENDOR"
        : null;

    public static string? NodeMissing =>
        File.Exists(Runtime("node")) && Directory.Exists(Path.Combine(InstalledClients.NodeModules, "@platformatic/kafka"))
            ? null
            : InstalledClients.Missing("Node.js 26 with its Kafka clients");

    public static string? PythonMissing =>
        File.Exists(Runtime("python")) ? null : InstalledClients.Missing("Python with its Kafka clients");

    private static string GoVendor =>
        Environment.GetEnvironmentVariable("KAFKA_GO_VENDOR") is { Length: > 0 } folder ? folder : Installed("go-vendor");

    public static Task<ClientDriver> StartKcatAsync(string client, string folder) => StartAsync("bash", Source("driver.sh"), client);

    public static Task<ClientDriver> StartNodeAsync(string client, string folder) =>
        StartAsync(Runtime("node"), Source("driver.js"), client);

    public static Task<ClientDriver> StartPythonAsync(string client, string folder) =>
        StartAsync(Runtime("python"), Source("driver.py"), client);

    public static Task<ClientDriver> StartJavaAsync(string client, string folder) =>
        StartAsync("java", [.. ApacheKafka.JavaOptions, "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", Source("Driver.java"), client]);

    /// <summary>Starts the share consumer of the librdkafka that Confluent.Kafka brings, in the build that needs no libsasl2.</summary>
    public static ProcessDriver StartLibrdkafka() => new(
        Runtime("python"),
        Source("librdkafka.py"),
        Path.Combine(AppContext.BaseDirectory, "runtimes", RuntimeInformation.RuntimeIdentifier, "native", "centos8-librdkafka.so"));

    public static async Task<ClientDriver> StartGoAsync(string client, string folder) =>
        new ProcessDriver(await BuildGoAsync(folder), client);

    /// <summary>Returns the path of the Go driver.</summary>
    public static async Task<string> BuildGoAsync(string folder)
    {
        string driver = Path.Combine(folder, "driver");
        if (!File.Exists(driver))
        {
            foreach (string file in Directory.EnumerateFiles(Source(""), "*go*"))
            {
                File.Copy(file, Path.Combine(folder, Path.GetFileName(file)));
            }

            // With -trimpath, the cached packages are valid in any folder.
            Directory.CreateSymbolicLink(Path.Combine(folder, "vendor"), GoVendor);
            Dictionary<string, string> variables = new() { ["GOCACHE"] = Installed("go-cache"), ["CGO_ENABLED"] = "0" };
            await using ChildProcess build = ChildProcess.Start(Runtime("go"), ["build", "-trimpath", "-o", driver], folder, variables);
            (await build.WaitForExitAsync(Wait.LongTimeout)).ShouldBe(0, build.Errors.Text);
        }

        return driver;
    }

    private static Task<ClientDriver> StartAsync(string program, params string[] arguments) =>
        Task.FromResult<ClientDriver>(new ProcessDriver(program, arguments));

    private static string Source(string name) => InstalledClients.ProgramOf($"drivers/{name}");

    private static string Runtime(string name) => Installed($"matrix/bin/{name}");

    private static string Installed(string path) => RepositoryFile.PathOf($"out/kafka-clients/{path}");
}
