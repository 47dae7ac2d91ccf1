using System.Diagnostics;
using System.Runtime.Versioning;
using Walrus.Testing.Assertions;

namespace Walrus.Testing.Processes;

/// <summary>A new PostgreSQL server on a free loopback port. Its data is deleted with it.</summary>
[UnsupportedOSPlatform("windows")]
public sealed class PostgresServer : IAsyncDisposable
{
    private const string DebianFolder = "/usr/lib/postgresql";

    private readonly TempDirectory _directory = new();
    private readonly int _port = FreePorts.Next();
    private readonly bool _flushes;
    private Process? _process;

    private PostgresServer(bool flushes) => _flushes = flushes;

    /// <summary>The folder with <c>initdb</c>, on the PATH or where Debian installs it. Null if PostgreSQL is not installed.</summary>
    public static string? Programs { get; } = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator)
        .Concat(Directory.Exists(DebianFolder) ? Directory.GetDirectories(DebianFolder).Select(static version => $"{version}/bin") : [])
        .FirstOrDefault(static folder => File.Exists(Path.Combine(folder, "initdb")) && File.Exists(Path.Combine(folder, "postgres")));

    /// <summary>Without <paramref name="flushes"/>, commits survive a crash of the server, but not of the machine.</summary>
    public static async Task<PostgresServer> StartAsync(bool flushes = false)
    {
        PostgresServer server = new(flushes);
        try
        {
            await server.InitializeAsync();
            await server.RunAsync();
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    public string ConnectionStringOf(string database) =>
        $"Host=127.0.0.1;Port={_port};Username=postgres;Database={database};GSS Encryption Mode=Disable";

    /// <summary>Ends the server without a checkpoint, and starts it again, so that it recovers as after a crash.</summary>
    public async Task CrashAndRestartAsync()
    {
        await QuitAsync();
        await RunAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await QuitAsync();
        _directory.Dispose();
    }

    private async Task InitializeAsync()
    {
        if (Environment.IsPrivilegedProcess)
        {
            File.SetUnixFileMode(
                _directory.Path, File.GetUnixFileMode(_directory.Path) | UnixFileMode.OtherWrite | UnixFileMode.OtherExecute);
        }

        using Process initdb = Start("initdb", "-D", "data", "-U", "postgres", "-A", "trust", "-E", "UTF8", "--no-locale", "--no-sync");
        ProcessLines output = new(initdb.StandardOutput);
        ProcessLines errors = new(initdb.StandardError);
        await Task.WhenAll(initdb.WaitForExitAsync(), output.Ended, errors.Ended).Soon();
        if (initdb.ExitCode != 0)
        {
            throw new InvalidOperationException($"initdb failed:\n{errors.Text}");
        }
    }

    private async Task RunAsync()
    {
        string fsync = _flushes ? "fsync=on" : "fsync=off";
        _process = Start("postgres", "-D", "data", "-h", "127.0.0.1", "-p", $"{_port}", "-k", "", "-N", "300", "-c", fsync);
        await new ProcessLines(_process.StandardError)
            .FindAsync(static line => line.Contains("ready to accept connections", StringComparison.Ordinal));
    }

    private async Task QuitAsync()
    {
        if (_process is { HasExited: false })
        {
            Signals.Send(_process.Id, Signal.Quit);
            await _process.WaitForExitAsync().Soon();
        }

        _process?.Dispose();
        _process = null;
    }

    private Process Start(string program, params string[] arguments) =>
        Process.Start(new ProcessStartInfo(Path.Combine(Programs!, program), arguments)
        {
            WorkingDirectory = _directory.Path,
            UserName = Environment.IsPrivilegedProcess ? "nobody" : "", // PostgreSQL refuses to run as root.
            UseShellExecute = false,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        }.EndingWithParent())!;
}
