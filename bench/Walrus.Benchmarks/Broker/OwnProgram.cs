using System.Globalization;
using System.Net;
using Walrus.Benchmarks.Broker.Floors;
using Walrus.Benchmarks.Broker.Load;
using Walrus.Testing.Assertions;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.Benchmarks.Broker;

/// <summary>This program once more, as another process: a load generator, or a server that only answers.</summary>
internal static class OwnProgram
{
    /// <summary>Runs a load to its end.</summary>
    public static async Task<LoadFigures> LoadAsync(LoadLine line) =>
        LoadFigures.Parse(await RunAsync(line.Words(), line.Time + line.WarmUp + Wait.Timeout));

    /// <summary>Runs a command to its end, and returns what it printed.</summary>
    public static async Task<string> RunAsync(string[] words, TimeSpan patience)
    {
        await using ChildProcess process = Start(words);
        Finished end = await process.FinishAsync(patience);
        return end.ExitCode == 0 ? end.Output : throw new InvalidOperationException($"'{words[0]}' failed.\n{end.Errors}");
    }

    /// <summary>Starts a server, <see cref="EchoLine.Kestrel"/> or <see cref="EchoLine.Bulk"/>; the caller disposes it.</summary>
    public static async Task<(ChildProcess Process, IPEndPoint Address)> ServeAsync(string server)
    {
        ChildProcess process = Start([server]);
        string ready = await process.Output.FindAsync(line => line.StartsWith(EchoLine.Ready, StringComparison.Ordinal));
        return (process, new IPEndPoint(IPAddress.Loopback, int.Parse(ready.AsSpan(EchoLine.Ready.Length), CultureInfo.InvariantCulture)));
    }

    /// <summary>Starts a command; the caller disposes it.</summary>
    public static ChildProcess Start(string[] words)
    {
        string program = Environment.ProcessPath!;
        string[] before = Path.GetFileNameWithoutExtension(program) == "dotnet" ? [typeof(OwnProgram).Assembly.Location] : [];
        return ChildProcess.Start(program, [.. before, .. words], Path.GetTempPath());
    }
}
