using System.Globalization;
using Walrus.EndToEnd.Tests.Kafka.Traffic;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Kafka;

/// <summary>Runs Programs/Shares.java, which needs Apache Kafka 4.4.</summary>
internal static class ShareProgram
{
    public static string Libs { get; } = Environment.GetEnvironmentVariable("KAFKA_LIBS") ?? "";

    public static string? Missing => Libs.Length == 0 ? "set KAFKA_LIBS to the libs directory of Apache Kafka 4" : null;

    public static async Task CompileAsync(string folder)
    {
        await using ChildProcess javac = ChildProcess.Start(
            "javac", ["-proc:none", "-cp", Path.Combine(Libs, "*"), "-d", ".", InstalledClients.ProgramOf("Shares.java")], folder);
        (await javac.FinishAsync()).ExitCode.ShouldBe(0, javac.Errors.Text);
    }

    public static ChildProcess Start(string folder, params string[] arguments) => ChildProcess.Start(
        "java",
        [
            "-Xmx256m", "-XX:TieredStopAtLevel=1", "-Dorg.slf4j.simpleLogger.defaultLogLevel=error",
            "-cp", $"{Path.Combine(Libs, "*")}{Path.PathSeparator}.", "Shares", .. arguments,
        ],
        folder);

    /// <summary>
    /// Kills consumers, adds their accepts to the ledger, and returns the number of confirmed ones. The client does not tell when it
    /// fetched a record, which can take <paramref name="bufferedMax"/> to reach the application.
    /// </summary>
    public static async Task<int> KillAsync(ChildProcess consumers, QueueLedger ledger, TimeSpan bufferedMax)
    {
        consumers.Kill();
        Finished end = await consumers.FinishAsync();
        end.Errors.ShouldNotContain("Exception in thread", customMessage: end.Errors);
        ILookup<string, (int Job, long At)> events = end.Output.Split('\n').Select(static line => line.Split(' '))
            .Where(static words => words.Length == 3).ToLookup(static words => words[0], static words =>
                (int.Parse(words[1], CultureInfo.InvariantCulture), long.Parse(words[2], CultureInfo.InvariantCulture)));
        foreach ((int job, long at) in events["ACCEPT"])
        {
            ledger.Accept(job, at - (long)bufferedMax.TotalMilliseconds);
        }

        foreach ((int job, long at) in events["CONFIRMED"])
        {
            ledger.Confirm(job, at);
        }

        return events["CONFIRMED"].Count();
    }
}
