using System.Globalization;
using System.Text.Json;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.Benchmarks.Broker;

/// <summary>This build's <c>walrus-cli</c>, as another process.</summary>
internal static class CliProgram
{
    public const int ProducedBytes = 1_024;

    /// <summary>Runs a command to its end, and gives what it printed.</summary>
    public static async Task<string> RunAsync(string address, TimeSpan takes, params IEnumerable<string> words)
    {
        await using ChildProcess process = ChildProcess.Start(BuiltProgram.PathOf("src/Walrus.Cli", "walrus-cli"), [.. words, "--addr", address], Path.GetTempPath());
        Finished end = await process.FinishAsync(takes + Patience.Step);
        return end.ExitCode == 0 ? end.Output : throw new InvalidOperationException($"walrus-cli failed.\n{end.Errors}");
    }

    /// <summary>PRODUCE as fast as it goes over four connections, to a topic that is deleted afterwards. It warms up for as long as it measures.</summary>
    public static async Task<(double EntriesPerSecond, double P99Milliseconds)> ProduceAsync(string address, int batch, TimeSpan time)
    {
        string words = string.Create(CultureInfo.InvariantCulture, $"bench produce -c 4 -s {ProducedBytes} --batch {batch} --warm-up {time.TotalMilliseconds:F0}ms --duration {time.TotalMilliseconds:F0}ms --json --quiet");
        JsonElement load = JsonElement.Parse(await RunAsync(address, time * 2, words.Split(' '))).GetProperty("loads")[0];
        return (load.GetProperty("entries_per_second").GetDouble(), load.GetProperty("p99_ms").GetDouble());
    }
}
