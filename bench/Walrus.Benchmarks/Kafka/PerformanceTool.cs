using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using Walrus.Testing.Processes;

namespace Walrus.Benchmarks.Kafka;

/// <summary>
/// librdkafka's <c>rdkafka_performance</c>, which comes with its sources: the load of a real client, and the yardstick, because it has a
/// broker in its own memory.
/// </summary>
internal sealed partial class PerformanceTool(string program)
{
    private const string Name = "rdkafka_performance";

    /// <summary>The one at <paramref name="path"/>, or on PATH; null when there is none.</summary>
    public static PerformanceTool? Find(string? path)
    {
        IEnumerable<string> places = path is not null
            ? [path]
            : (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator).Select(folder => Path.Combine(folder, Name));
        return places.FirstOrDefault(File.Exists) is { } found ? new PerformanceTool(Path.GetFullPath(found)) : null;
    }

    /// <summary>Produces to librdkafka's own mock cluster, in the process of the client.</summary>
    public Task<ToolFigures> ProduceToMockAsync(int nodes, int bytes, string acks, TimeSpan time) =>
        RunAsync(
            [
                "-P",
                "-t",
                "mock",
                "-b",
                "127.0.0.1:1",
                "-X",
                string.Create(CultureInfo.InvariantCulture, $"test.mock.num.brokers={nodes}"),
                .. Load(bytes, acks),
            ],
            time);

    /// <summary>Produces to brokers, with further settings of librdkafka as <c>name=value</c>.</summary>
    public Task<ToolFigures> ProduceAsync(
        string brokers, string topic, int bytes, string acks, TimeSpan time, params IEnumerable<string> settings) =>
        RunAsync(
            ["-P", "-t", topic, "-b", brokers, .. Load(bytes, acks), .. settings.SelectMany(static setting => new[] { "-X", setting })],
            time);

    /// <summary>Consumes partition 0 from its beginning to its end, for that time at most.</summary>
    public Task<ToolFigures> ConsumeAsync(string brokers, string topic, TimeSpan time) =>
        RunAsync(["-C", "-t", topic, "-b", brokers, "-p", "0", "-o", "beginning", "-e"], time);

    private static string[] Load(int bytes, string acks) => ["-s", bytes.ToString(CultureInfo.InvariantCulture), "-a", acks, "-z", "none"];

    private async Task<ToolFigures> RunAsync(IEnumerable<string> arguments, TimeSpan time)
    {
        await using ChildProcess process = ChildProcess.Start(program, arguments, Path.GetTempPath());
        if (await Task.WhenAny(process.Output.Ended, Task.Delay(time)) != process.Output.Ended)
        {
            process.Send(Signal.Interrupt);
        }

        _ = await process.WaitForExitAsync();
        Match last = Summary().Matches(process.Output.Text).LastOrDefault()
            ?? throw new InvalidOperationException($"{Name} did not say how much it did.\n{process.Output.Text}\n{process.Errors.Text}");
        return new ToolFigures(Number(last, "done"), Number(last, "rate"));
    }

    private static double Number(Match match, string group) => double.Parse(match.Groups[group].ValueSpan, CultureInfo.InvariantCulture);

    [GeneratedRegex(
        @"^% (?:\d+ messages produced .*? )?(?<done>\d+) (?:delivered|messages) .*?: (?<rate>\d+) msgs/s",
        RegexOptions.Multiline | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Summary();
}

/// <summary>What a run came to.</summary>
/// <param name="Messages">Delivered or consumed.</param>
/// <param name="PerSecond">By the client's own clock.</param>
internal readonly record struct ToolFigures(double Messages, double PerSecond);
