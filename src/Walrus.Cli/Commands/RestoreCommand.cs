using System.CommandLine;
using System.Globalization;
using Walrus.Cli.Backup;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Rendering;

namespace Walrus.Cli.Commands;

/// <summary><c>restore TARGET [TOPIC...] [--as NAME] [--at TIME] [--resume]</c></summary>
internal static class RestoreCommand
{
    public static Command Create(CommandRunner runner)
    {
        var target = BackupCommand.Target();
        var topics = new Argument<string[]>("TOPIC")
        {
            Description = "Topics to restore, with their consumer offsets (default: the whole backup)",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var name = new Option<string?>("--as")
        {
            Description = "Restore a single topic under this name (default: its original name)",
            HelpName = "NAME",
        };
        name.Validators.Add(result =>
        {
            if (result.Tokens.Count > 0)
            {
                Arguments.CheckTopic(result.Tokens[0].Value, result.AddError);
            }
        });
        var at = new Option<string?>("--at")
        {
            Description = "Use the newest backup taken at or before this time (default: the newest)",
            HelpName = "TIME",
        };
        var resume = new Option<bool>("--resume") { Description = "Resume an interrupted restore" };
        var retryFor = GlobalOptions.DurationOption("--retry-for", "How long to retry while the cluster is unavailable (default: 1m)");
        var quiet = BackupCommand.Quiet();
        var json = BackupCommand.Json();
        var command = new Command(
            "restore",
            "Restore a whole backup into an empty cluster, or selected topics into any cluster")
            {
                target, topics, name, at, resume, retryFor, quiet, json,
            };
        command.Validators.Add(result =>
        {
            if (result.GetValue(name) is not null && result.GetValue(topics) is not { Length: 1 })
            {
                result.AddError("--as requires exactly one TOPIC");
            }
        });
        runner.BindConnected(command, (session, result, cancellationToken) => RunAsync(
            session,
            new Request(
                result.GetRequiredValue(target),
                result.GetValue(topics) is { Length: > 0 } some ? some : null,
                result.GetValue(name),
                result.GetValue(at),
                result.GetValue(resume),
                result.GetValue(retryFor) ?? BackupCommand.RetryForDefault,
                result.GetValue(quiet),
                BackupCommand.IsJson(session, result.GetValue(json))),
            cancellationToken));
        return command;
    }

    private static async Task<ExitCode> RunAsync(CommandSession session, Request request, CancellationToken cancellationToken)
    {
        using var folder = BackupFolder.Read(request.Target);
        var progress = new CopyDisplay(session.Context.Console, session.Time, "restored", request.IsQuiet);
        var backup = Find(folder, request.At, progress.Note);
        var notes = new List<string>();
        IReadOnlyList<BackupTopic> restored;
        try
        {
            var runner = new RestoreRunner(BackupCommand.WithRetries(session, request.RetryFor, progress), folder, progress, note =>
            {
                notes.Add(note);
                progress.Note(note);
            });
            restored = await runner.RunAsync(new RestoreRequest(backup, request.Topics, request.Name, request.Resumes), cancellationToken);
        }
        finally
        {
            progress.Close();
        }

        if (request.IsJson)
        {
            new JsonResults(session.Output).WriteObject(json =>
            {
                json.WriteBoolean("ok"u8, value: true);
                json.WriteString("time"u8, BackupCommand.TimeText(backup.Time));
                json.WriteNumber("topics"u8, restored.Count);
                json.WriteNumber("entries"u8, progress.Entries);
                json.WriteNumber("seconds"u8, Math.Round(progress.Elapsed.TotalSeconds, 3));
                json.WriteStartArray("notes"u8);
                notes.ForEach(json.WriteStringValue);
                json.WriteEndArray();
            });
        }
        else if (!request.IsQuiet)
        {
            session.Note(
                $"restored {BackupCommand.TopicsText(restored.Count)} with {BackupCommand.EntriesText(progress.Entries)}, "
                    + $"as they were at {BackupCommand.TimeText(backup.Time)}, in {Quantity.Duration(progress.Elapsed)}");
        }

        return ExitCode.Done;
    }

    private static BackupManifest Find(BackupFolder folder, string? at, Action<string> note)
    {
        var last = DateTimeOffset.MaxValue;
        if (at is not null && !DateTimeOffset.TryParse(at, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out last))
        {
            throw new CliException(ExitCode.Usage, $"--at: '{at}' is not a timestamp such as 2026-01-31T12:00:00Z");
        }

        return folder.Load(note).LastOrDefault(backup => backup.Time <= last)
            ?? throw new CliException(
                ExitCode.Refused,
                at is null ? $"{folder.Path} holds no backup that can be read" : $"{folder.Path} holds no backup taken at or before {at}");
    }

    private sealed record Request(
        string Target, IReadOnlyList<string>? Topics, string? Name, string? At, bool Resumes, TimeSpan RetryFor, bool IsQuiet, bool IsJson);
}
