using System.CommandLine;
using System.Text.Json;
using Spectre.Console;
using Walrus.Backup;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Rendering;
using Walrus.ObjectStorage;
using Walrus.Protocol;

namespace Walrus.Cli.Backups;

/// <summary><c>restore TARGET [TOPIC...] [--as NAME] [--at TIME] [--resume]</c>, <c>restore TARGET --adopt [--drop-unknown]</c></summary>
internal static class RestoreCommand
{
    public static Command Create(CommandRunner runner)
    {
        var target = new StoreOptions();
        var topics = new Argument<string[]>("TOPIC")
        {
            Description = "Topics to restore, with their consumer offsets and schemas (default: the whole backup)",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var name = NameOption();
        var groups = new Option<bool>("--with-groups") { Description = "With --as, give the original's consumer groups offsets in it" };
        var at = AtOption();
        var cluster = BackupCommand.Cluster();
        var noSchemas = new Option<bool>("--without-schemas") { Description = "With TOPIC, leave the schema registry unchanged" };
        var resume = new Option<bool>("--resume") { Description = "Resume an interrupted restore" };
        var adopt = new Option<bool>("--adopt")
        {
            Description = "Rebuild a lost cluster from its tiered storage at TARGET, without copying data",
        };
        var drop = new Option<bool>("--drop-unknown") { Description = "With --adopt, delete unusable objects instead of failing" };
        var verify = new Option<bool>("--verify") { Description = "With --adopt, first download all objects and check their records" };
        var retryFor = GlobalOptions.DurationOption("--retry-for", "How long to retry while the cluster is unavailable (default: 1m)");
        var quiet = BackupCommand.Quiet();
        var json = BackupCommand.Json();
        var command = new Command(
            "restore",
            "Restore a whole backup into an empty cluster, or selected topics into any cluster")
            {
                topics, name, groups, noSchemas, at, cluster, resume, adopt, drop, verify, retryFor, quiet, json,
            };
        target.AddTo(command);
        command.Validators.Add(result =>
        {
            var count = result.GetValue(topics)?.Length ?? 0;
            var selects = count > 0 || (result.GetValue(at) ?? result.GetValue(cluster)) is not null;
            (bool IsBroken, string Error)[] rules =
            [
                (result.GetValue(name) is not null && count != 1, "--as requires exactly one TOPIC"),
                (result.GetValue(groups) && result.GetValue(name) is null, "--with-groups requires --as"),
                (result.GetValue(noSchemas) && count == 0, "--without-schemas requires a TOPIC"),
                (result.GetValue(verify) && !result.GetValue(adopt), "--verify requires --adopt; a backup's files are always verified"),
                (result.GetValue(adopt) && selects, "--adopt takes no TOPIC, no --at and no --cluster"),
                (result.GetValue(drop) && !result.GetValue(adopt), "--drop-unknown requires --adopt"),
            ];
            if (rules.FirstOrDefault(static rule => rule.IsBroken).Error is { } error)
            {
                result.AddError(error);
            }
        });
        runner.BindConnected(command, (session, result, cancellationToken) => RunAsync(
            session,
            new Request(
                target.Open(result),
                result.GetValue(topics) is { Length: > 0 } some ? some : null,
                result.GetValue(name),
                result.GetValue(at),
                result.GetValue(resume),
                result.GetValue(retryFor) ?? BackupCommand.RetryForDefault,
                result.GetValue(quiet),
                BackupCommand.IsJson(session, result.GetValue(json)))
            {
                Adopts = result.GetValue(adopt), DropsUnknown = result.GetValue(drop), IncludesGroups = result.GetValue(groups),
                Verifies = result.GetValue(verify), OmitsSchemas = result.GetValue(noSchemas), Cluster = result.GetValue(cluster),
            },
            cancellationToken));
        return command;
    }

    private static Option<string?> AtOption() => new("--at")
    {
        Description = "Use the newest backup taken at or before this time, or by the end of this UTC date (default: the newest)",
        HelpName = "TIME",
    };

    private static Option<string?> NameOption()
    {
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
        return name;
    }

    private static async Task<ExitCode> RunAsync(CommandSession session, Request request, CancellationToken cancellationToken)
    {
        using var objects = request.Target;
        var progress = new CopyDisplay(session.Context.Console, session.Time, "restored", request.IsQuiet);
        var retrying = BackupCommand.WithRetries(session, request.RetryFor, progress);
        var notes = new List<string>();
        BackupManifest backup;
        IReadOnlyList<BackupTopic> restored;
        try
        {
            if (request.Adopts)
            {
                var adoption = new TierAdoption(retrying, objects, progress, Note) { Verifies = request.Verifies };
                backup = await adoption.RunAsync(request.DropsUnknown, cancellationToken);
                restored = backup.Topics;
            }
            else
            {
                var restore = await FindAsync(request, Note, cancellationToken);
                backup = restore.Backup;
                restored = await new RestoreRunner(retrying, progress, Note).RunAsync(objects, restore, cancellationToken);
            }
        }
        finally
        {
            progress.Close();
        }

        Report(session, request, backup with { Topics = restored }, progress, notes);
        return ExitCode.Done;

        void Note(string note)
        {
            notes.Add(note);
            progress.Note(note);
        }
    }

    private static void Report(CommandSession session, Request request, BackupManifest backup, CopyDisplay progress, List<string> notes)
    {
        var restored = backup.Topics;
        if (request.IsJson)
        {
            new JsonResults(session.Output).WriteObject(json =>
            {
                json.WriteBoolean("ok"u8, value: true);
                json.WriteString("time"u8, BackupTime.Format(backup.Time));
                json.WriteNumber("topics"u8, restored.Count);
                json.WriteNumber("entries"u8, progress.Entries);
                json.WriteNumber("seconds"u8, Math.Round(progress.Elapsed.TotalSeconds, 3));
                json.WriteStartArray("notes"u8);
                notes.ForEach(json.WriteStringValue);
                json.WriteEndArray();
                if (request.Adopts)
                {
                    WritePartitions(json, restored);
                }
            });
        }
        else if (request.Adopts && !request.IsQuiet && restored.Count > 0)
        {
            session.Output.Write(PartitionTable(session, restored));
            session.Note(
                $"adopted {request.Target.Location} as this cluster's tiered storage, with the settings and consumer offsets saved at "
                    + $"{BackupTime.Format(backup.Time)}");
        }
        else if (!request.Adopts && !request.IsQuiet)
        {
            session.Note(
                $"restored {BackupCommand.TopicsText(restored.Count)} with {BackupCommand.EntriesText(progress.Entries)}, "
                    + $"as they were at {BackupTime.Format(backup.Time)}, in {Quantity.Duration(progress.Elapsed)}");
        }
    }

    private static void WritePartitions(Utf8JsonWriter json, IEnumerable<BackupTopic> topics)
    {
        json.WriteStartArray("partitions"u8);
        foreach (var (topic, partition) in topics.SelectMany(static topic => topic.Partitions, static (topic, part) => (topic, part)))
        {
            json.WriteStartObject();
            json.WriteString("topic"u8, topic.Saved.Name);
            json.WriteNumber("partition"u8, partition.Partition);
            json.WriteNumber("start"u8, partition.Start);
            json.WriteNumber("end"u8, partition.End);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    private static string PartitionTable(CommandSession session, IEnumerable<BackupTopic> topics)
    {
        var table = session.OutputText.Table("topic", "partition", "start", "end");
        foreach (var (topic, partition) in topics.SelectMany(static topic => topic.Partitions, static (topic, part) => (topic, part)))
        {
            table.AddRow(
                topic.Saved.Name.EscapeMarkup(), Quantity.Count(partition.Partition), Quantity.Count(partition.Start),
                Quantity.Count(partition.End));
        }

        return session.OutputText.Render(table);
    }

    private static async Task<RestoreRequest> FindAsync(Request request, Action<string> note, CancellationToken cancellationToken)
    {
        var last = request.At is null ? null : RestoreTime.Parse(request.At);
        if (last is null && request.At is not null)
        {
            throw new CliException(
                ExitCode.Usage, $"--at: '{request.At}' is not a date or time such as 2026-01-31 or 2026-01-31T12:00:00Z");
        }

        var store = await BackupStore.ReadAsync(request.Target, cancellationToken);
        List<string> unreadable = [];
        var backups = await store.LoadAsync(unreadable.Add, cancellationToken);
        unreadable.ForEach(note);
        var backup = new BackupSelection(last, request.Cluster, request.Topics).Choose(store.Location, backups, unreadable.Count > 0);
        var id = backup.Cluster.ClusterId;
        if (backups.Any(other => other.Cluster.ClusterId != id))
        {
            note($"{store.Location} holds backups of several clusters: restoring cluster {id}");
        }

        return new RestoreRequest(backup, request.Topics, request.Name, request.Resumes)
        {
            IncludesGroups = request.IncludesGroups,
            OmitsSchemas = request.OmitsSchemas,
            AccessSource = backups.Last(other => other.Cluster.ClusterId == id).Cluster,
        };
    }

    private sealed record Request(
        IObjectStore Target, IReadOnlyList<string>? Topics, string? Name, string? At, bool Resumes, TimeSpan RetryFor, bool IsQuiet,
        bool IsJson)
    {
        public bool Adopts { get; init; }

        public bool DropsUnknown { get; init; }

        public bool IncludesGroups { get; init; }

        public bool Verifies { get; init; }

        public bool OmitsSchemas { get; init; }

        public string? Cluster { get; init; }
    }
}
