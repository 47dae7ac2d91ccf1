using System.Globalization;
using System.Text.Json;
using Walrus.Testing.Assertions;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.Benchmarks.Broker;

/// <summary><c>walrus-cli</c>, as another process: this build's, unless another is named.</summary>
internal static class CliProgram
{
    public const int ProducedBytes = 1_024;

    /// <summary>Runs a command to its end, and gives what it printed.</summary>
    public static Task<string> RunAsync(string address, TimeSpan takes, params IEnumerable<string> words) =>
        RunAsync(program: null, address, takes, words);

    /// <summary>
    /// PRODUCE as fast as it goes over four connections, to a topic that is deleted afterwards. It warms up for as long as it measures.
    /// </summary>
    public static async Task<(double EntriesPerSecond, double P99Milliseconds)> ProduceAsync(
        string address, int batch, TimeSpan time, string? program = null)
    {
        string words = string.Create(
            CultureInfo.InvariantCulture,
            $"bench produce -c 4 -s {ProducedBytes} --batch {batch} --warm-up {time.TotalMilliseconds:F0}ms --duration "
                + $"{time.TotalMilliseconds:F0}ms --json --quiet");
        JsonElement load = JsonElement.Parse(await RunAsync(program, address, time * 2, words.Split(' '))).GetProperty("loads")[0];
        return (load.GetProperty("entries_per_second").GetDouble(), load.GetProperty("p99_ms").GetDouble());
    }

    private static async Task<string> RunAsync(string? program, string address, TimeSpan takes, IEnumerable<string> words)
    {
        await using ChildProcess process = ChildProcess.Start(
            program ?? BuiltProgram.PathOf("src/Walrus.Cli", "walrus-cli"), [.. words, "--addr", address], Path.GetTempPath());
        Finished end = await process.FinishAsync(takes + Wait.Timeout);
        return end.ExitCode == 0 ? end.Output : throw new InvalidOperationException($"walrus-cli failed.\n{end.Errors}");
    }
}
