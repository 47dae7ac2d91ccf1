using System.CommandLine;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Inspect;
using Walrus.Cli.Rendering;
using Walrus.Cli.Schemas;
using Walrus.Cli.Terminal;

namespace Walrus.Cli.Export;

/// <summary><c>export TOPIC [FILE|-] [--data-dir DIR]</c></summary>
internal static class ExportCommand
{
    private const string StandardOutput = "-";

    public static Command Create(CommandRunner runner)
    {
        var topic = Arguments.Topic();
        var file = new Argument<string>("FILE")
        {
            Description = "Output file, or - for standard output",
            DefaultValueFactory = _ => StandardOutput,
        };
        var quiet = new Option<bool>("--quiet", "-q") { Description = "Suppress the summary" };
        var directory = new Option<string?>("--data-dir")
        {
            Description =
                "Read a stopped broker's data directory, even if corrupt. `inspect` lists its topic names (default: read from the broker)",
            HelpName = "DIR",
        };
        var undecided = new Option<bool>("--include-undecided")
        {
            Description = "With --data-dir, also export transactions that are open or whose marker is missing",
        };
        var valuesOnly = new Option<bool>("--values-only")
        {
            Description = "Write each value and a newline, even if that drops keys and headers, or splits a value",
        };
        var decode = new DecodeOptions();
        var command = new Command("export", "Export all records of a topic, one per line, without consuming them")
        {
            topic, file, quiet, valuesOnly, directory, undecided, decode.Decode, decode.Standard,
        };
        runner.Bind(command, async (session, result, cancellationToken) =>
        {
            var name = result.GetRequiredValue(topic);
            var target = new Target(result.GetRequiredValue(file), name, result.GetValue(quiet));
            var rejectsLoss = session.Settings.Format == OutputFormat.Text && !result.GetValue(valuesOnly);
            if (result.GetValue(directory) is { } store)
            {
                var stored = decode.IsSet(result)
                    ? throw new CliException(ExitCode.Usage, "--decode cannot be used with --data-dir: it needs a running broker")
                    : new StoreExporter(session, name, store, result.GetValue(undecided)) { RejectsLoss = rejectsLoss };
                await RunAsync(session, stored.WriteAsync, target, cancellationToken);
                return stored.HasHoles ? ExitCode.Refused : ExitCode.Done;
            }

            if (result.GetValue(undecided))
            {
                throw new CliException(ExitCode.Usage, "--include-undecided needs --data-dir");
            }

            await session.Client.ConnectAsync(cancellationToken);
            var decoder = decode.IsSet(result) ? decode.CreateDecoder(session, result, name) : null;
            var exporter = new Exporter(session, name, decoder) { RejectsLoss = rejectsLoss };
            await RunAsync(session, exporter.WriteAsync, target, cancellationToken);
            return ExitCode.Done;
        });
        return command;
    }

    private static async Task RunAsync(
        CommandSession session, Func<ByteOutput, CancellationToken, Task<long>> write, Target target, CancellationToken cancellationToken)
    {
        if (target.Path == StandardOutput)
        {
            await write(session.Output, cancellationToken);
            return;
        }

        await using var file = ExportFile.Create(target.Path);
        try
        {
            var entries = await write(file.Output, cancellationToken);
            await file.CommitAsync();
            if (!target.IsQuiet)
            {
                session.Note(
                    $"exported {Quantity.Count(entries)} {(entries == 1 ? "record" : "records")} of '{target.Topic}' to {target.Path}");
            }
        }
        catch (BrokenOutputException broken)
        {
            throw new CliException(ExitCode.Refused, $"cannot write {target.Path}: {broken.Message.ReplaceLineEndings(" ")}", broken);
        }
    }

    private sealed record Target(string Path, string Topic, bool IsQuiet);
}
