using System.CommandLine;
using System.CommandLine.Parsing;
using Walrus.Cli.Bench.Plan;
using Walrus.Cli.Bench.Report;
using Walrus.Cli.Bench.Run;
using Walrus.Cli.Common;
using Walrus.Cli.Export;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Rendering;

namespace Walrus.Cli.Bench;

/// <summary><c>bench produce|consume|end-to-end|mixed</c></summary>
internal static class BenchCommand
{
    public static Command Create(CommandRunner runner)
    {
        var options = new BenchOptions();
        var workload = new Argument<BenchWorkload>("WORKLOAD")
        {
            HelpName = "WORKLOAD",
            Description = "produce, consume, end-to-end or mixed",
            CustomParser = ParseWorkload,
        };
        var plot = new Option<string?>("--plot")
        {
            Description = "Write an SVG chart of latency by percentile and over time (default: no chart)",
            HelpName = "FILE.svg",
        };
        var json = new Option<bool>("--json") { Description = "Print JSON. Same as --output json" };
        var quiet = new Option<bool>("--quiet", "-q") { Description = "Suppress progress" };
        var command = new Command("bench", "Measure the throughput and latency of a cluster") { workload, plot, json, quiet };
        options.AddTo(command);
        runner.Bind(command, (session, result, cancellationToken) => RunAsync(
            session,
            options.Read(result, result.GetRequiredValue(workload), session),
            new Output(
                result.GetValue(plot), result.GetValue(json) || session.Settings.Format == OutputFormat.Json, result.GetValue(quiet)),
            cancellationToken));
        return command;
    }

    private static async Task<ExitCode> RunAsync(CommandSession session, BenchPlan plan, Output output, CancellationToken cancellationToken)
    {
        if (plan.Problem() is { } problem)
        {
            throw new CliException(ExitCode.Usage, problem);
        }

        // Create the file first, so that a bad path fails before the measurement.
        await using var plot = output.PlotPath is { } path ? ExportFile.Create(path) : null;
        using var runner = new BenchRunner(session, plan, output.IsQuiet);
        if (await runner.RunAsync(cancellationToken) is not { } report)
        {
            session.Note("the benchmark ended before anything was measured");
            return ExitCode.Interrupted;
        }

        if (output.IsJson)
        {
            new JsonResults(session.Output).WriteObject(json => BenchJson.Write(json, report));
        }
        else
        {
            session.Output.Write(BenchText.Of(report));
        }

        if (plot is not null)
        {
            plot.Output.Write(LatencyPlot.Of(report));
            await plot.Output.FlushAsync(CancellationToken.None);
            await plot.CommitAsync();
        }

        return report.EndedEarly == BenchReport.Interrupted ? ExitCode.Interrupted
            : report.Loads.Any(load => load.Latency.Count > 0) ? ExitCode.Done
            : ExitCode.Refused;
    }

    private static BenchWorkload ParseWorkload(ArgumentResult result)
    {
        foreach (var workload in Enum.GetValues<BenchWorkload>())
        {
            if (BenchText.WorkloadName(workload) == result.Tokens[0].Value)
            {
                return workload;
            }
        }

        result.AddError($"'{result.Tokens[0].Value}' is not a valid workload: produce, consume, end-to-end or mixed");
        return default;
    }

    private readonly record struct Output(string? PlotPath, bool IsJson, bool IsQuiet);
}
