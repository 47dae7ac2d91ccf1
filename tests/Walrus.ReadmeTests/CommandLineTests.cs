using System.Text.RegularExpressions;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.ReadmeTests;

/// <summary>
/// What docs/cli.md shows is typed into a shell beside a running node, in its order: each command works, and says something of what stands
/// there, but for figures.
/// </summary>
public sealed partial class CommandLineTests : IDisposable
{
    /// <summary>
    /// What a single node that has just been filled cannot show: waiting for ever, three nodes, damaged stores, and what has tests of its
    /// own (inspect, repair, bench).
    /// </summary>
    private static readonly string[] NotHere =
        ["--follow", "node remove", "cluster status", "--data-dir", "inspect", "repair", "bench", "--addr", "trim", "jq", "put logs -- "];

    private readonly Sandbox _sandbox = new();

    public void Dispose() => _sandbox.Dispose();

    [Fact]
    public async Task Commands_OfTheDocument_WorkAndSayWhatIsShown()
    {
        IReadOnlyList<TourStep> steps =
            [.. Steps(RepositoryFile.Read("docs/cli.md").Split('\n')).Where(step => !NotHere.Any(step.Command.Contains))];
        steps.Count.ShouldBeGreaterThan(12);

        Finished alone = await RunAsync(new TourStep("walrus-cli get logs", []));
        alone.ExitCode.ShouldBe(3);
        Skeleton(alone.Errors).ShouldBe(
            Skeleton("walrus-cli: cannot connect to 127.0.0.1:8080 (connection refused): start a broker with `walrus`, or set --addr"));

        await File.WriteAllLinesAsync(Path.Combine(_sandbox.Folder, "access.log"), Enumerable.Range(0, 2_000).Select(i => $"line {i}"));
        await File.WriteAllLinesAsync(Path.Combine(_sandbox.Folder, "customers.csv"), ["id,name", "7,Walrus"]);
        await using ChildProcess broker = await _sandbox.StartBrokerAsync();
        (await RunAsync(new TourStep("walrus-cli put logs 'hello world' && walrus-cli consume logs --group billing", []))).ExitCode
            .ShouldBe(0);
        List<string> differences = [];
        foreach (TourStep step in steps)
        {
            Finished run = await RunAsync(step);
            string said = Skeleton(run.Output + run.Errors);
            if (run.ExitCode != 0
                || (step.Expected.Count > 0 && !step.Expected.Any(line => said.Contains(Skeleton(line), StringComparison.Ordinal))))
            {
                differences.Add(
                    $"'{step.Command}' ended with {run.ExitCode} and said\n{run.Output}{run.Errors}but the document shows\n"
                        + $"{string.Join('\n', step.Expected)}\n");
            }
        }

        string.Join('\n', differences).ShouldBeEmpty();
    }

    /// <summary>The commands behind the prompts, with what follows each up to the next or the block's end.</summary>
    private static List<TourStep> Steps(IEnumerable<string> document)
    {
        List<TourStep> steps = [];
        bool isShown = false;
        foreach (string line in document)
        {
            if (line.StartsWith("$ ", StringComparison.Ordinal))
            {
                steps.Add(new TourStep(line[2..], []));
                isShown = true;
            }
            else if (line.StartsWith("```", StringComparison.Ordinal))
            {
                isShown = false;
            }
            else if (isShown)
            {
                steps[^1] = steps[^1] with { Expected = [.. steps[^1].Expected, line] };
            }
        }

        return steps;
    }

    private Task<Finished> RunAsync(TourStep step) => _sandbox.RunAsync("/bin/bash", "-c", $"PATH=$PWD/out:$PATH; {step.Command}");

    /// <summary>The words: figures, units, one or many, and the widths of columns are others each time.</summary>
    private static string Skeleton(string text) => Blanks().Replace(Plurals().Replace(Figures().Replace(text, "#"), ""), " ").Trim();

    [GeneratedRegex(@"[0-9][0-9.,:]*( ?(MiB|KiB|GiB|B|ms|s)\b)?", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Figures();

    [GeneratedRegex(@"(?<=[a-z])s\b", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Plurals();

    [GeneratedRegex(@"\s+", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Blanks();
}
