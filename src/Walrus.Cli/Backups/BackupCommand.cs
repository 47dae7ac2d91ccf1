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

/// <summary><c>backup TARGET</c>, <c>backup verify TARGET</c>, <c>backup list TARGET</c></summary>
internal static class BackupCommand
{
    /// <summary>The default retry period, which outlasts a failover or a node restart.</summary>
    public static readonly TimeSpan RetryForDefault = TimeSpan.FromMinutes(1);

    private const long RetainedDefault = 7;

    public static Command Create(CommandRunner runner)
    {
        var target = new StoreOptions();
        var keep = Arguments.Number(
            "--keep", $"Number of this cluster's backups to keep, including this one (default: {RetainedDefault})", "N", 1, int.MaxValue);
        var retryFor = GlobalOptions.DurationOption("--retry-for", "How long to retry while the cluster is unavailable (default: 1m)");
        var quiet = Quiet();
        var json = Json();
        var command = new Command(
            "backup",
            "Back up a running cluster: topics, settings, users, grants and consumer offsets") { keep, retryFor, quiet, json };
        target.AddTo(command);
        runner.BindConnected(command, (session, result, cancellationToken) => RunAsync(
            session,
            new Request(
                target.Open(result),
                (int)(result.GetValue(keep) ?? RetainedDefault),
                result.GetValue(retryFor) ?? RetryForDefault,
                result.GetValue(quiet),
                IsJson(session, result.GetValue(json))),
            cancellationToken));
        command.Subcommands.Add(Verify(runner));
        command.Subcommands.Add(List(runner));
        return command;
    }

    /// <summary><c>--json</c>, an alias for <c>--output json</c>.</summary>
    public static Option<bool> Json() => new("--json") { Description = "Print JSON. Same as --output json" };

    public static Option<bool> Quiet() => new("--quiet", "-q") { Description = "Suppress progress and the summary" };

    public static Option<string?> Cluster() => new("--cluster")
    {
        Description = "Use only the backups of this cluster (default: all, if only one cluster had records)",
        HelpName = "ID",
    };

    public static bool IsJson(CommandSession session, bool json) => json || session.Settings.Format == OutputFormat.Json;

    /// <summary>Creates a retrying client that reports its first failure.</summary>
    public static RetryingClient WithRetries(CommandSession session, TimeSpan retryFor, CopyDisplay display) =>
        new(
            session.Client,
            session.Time,
            retryFor,
            failure => display.Note($"no response ({FailureText.Cause(failure)}): retrying for up to {Quantity.Duration(retryFor)}"));

    private static async Task<ExitCode> RunAsync(CommandSession session, Request request, CancellationToken cancellationToken)
    {
        using var objects = request.Target;
        var progress = new CopyDisplay(session.Context.Console, session.Time, "copied", request.IsQuiet);
        BackupManifest made;
        try
        {
            var store = new BackupStore(objects);
            await using var held = await store.LockAsync(session.Time, cancellationToken);
            var runner = new BackupRunner(WithRetries(session, request.RetryFor, progress), store, progress, session.Time, progress.Note);
            (made, var isConsistent) = await runner.RunAsync(cancellationToken);
            foreach (var warning in made.AllWarnings)
            {
                progress.Note($"warning: {warning}");
            }

            if (!isConsistent)
            {
                throw new BackupException("the backup was saved, but is not consistent: run it again; earlier backups are unchanged");
            }

            await held.CheckAsync(cancellationToken);
            await store.PruneAsync(made, request.Keep, progress.Note, cancellationToken);
        }
        catch (ObjectStoreException failure)
        {
            throw new BackupException($"{failure.Message}; earlier backups there are unchanged", failure);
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
                json.WriteString("time"u8, BackupTime.Format(made.Time));
                json.WriteNumber("topics"u8, made.Topics.Count);
                json.WriteNumber("entries"u8, made.Entries);
                json.WriteNumber("copied_entries"u8, progress.Entries);
                json.WriteNumber("copied_bytes"u8, progress.Bytes);
                json.WriteNumber("seconds"u8, Math.Round(progress.Elapsed.TotalSeconds, 3));
                WriteWarnings(json, made);
            });
        }
        else if (!request.IsQuiet)
        {
            session.Note(
                $"backed up {TopicsText(made.Topics.Count)} with {EntriesText(made.Entries)} to {objects.Location} in "
                    + $"{Quantity.Duration(progress.Elapsed)}, {Quantity.Bytes(progress.Bytes)} newly copied");
        }

        return ExitCode.Done;
    }

    private static Command Verify(CommandRunner runner)
    {
        var target = new StoreOptions();
        var quiet = Quiet();
        var command = new Command("verify", "Verify the checksums of all backups in a directory or bucket. Needs no broker") { quiet };
        target.AddTo(command);
        runner.Bind(command, async (session, result, cancellationToken) =>
        {
            using var objects = target.Open(result);
            var store = await BackupStore.ReadAsync(objects, cancellationToken);
            var progress = new CopyDisplay(session.Context.Console, session.Time, "read", result.GetValue(quiet));
            var damages = 0;
            var manifests = await store.LoadAsync(Report, cancellationToken);
            if (manifests.Count == 0 && damages == 0)
            {
                throw new BackupException($"{store.Location} holds no complete backup: create one with `backup {store.Location}`");
            }

            foreach (var (time, warning) in manifests.SelectMany(backup => backup.AllWarnings, (backup, text) => (backup.Time, text)))
            {
                progress.Note($"warning: backup {BackupTime.Format(time)}: {warning}");
            }

            progress.Expect(manifests.Select(manifest => manifest.Entries).DefaultIfEmpty().Max());
            await BackupCheck.RunAsync(objects, manifests, progress, Report, cancellationToken);
            progress.Close();
            if (damages == 0 && !result.GetValue(quiet))
            {
                session.Note(
                    $"{(manifests.Count == 1 ? "1 backup is" : $"{manifests.Count} backups are")} intact, "
                        + $"with {EntriesText(progress.Entries)} ({Quantity.Bytes(progress.Bytes)})");
            }

            return damages == 0 ? ExitCode.Done : ExitCode.Refused;

            void Report(string damage)
            {
                damages++;
                progress.Note(damage);
            }
        });
        return command;
    }

    private static Command List(CommandRunner runner)
    {
        var target = new StoreOptions();
        var topics = new Option<bool>("--topics") { Description = "List the topics of the backup that a restore would use" };
        var cluster = Cluster();
        var json = Json();
        var command = new Command("list", "List the backups in a directory or bucket. Needs no broker") { topics, cluster, json };
        target.AddTo(command);
        runner.Bind(command, async (session, result, cancellationToken) =>
        {
            using var objects = target.Open(result);
            var store = await BackupStore.ReadAsync(objects, cancellationToken);
            var hasDamage = false;
            var manifests = await store.LoadAsync(damage =>
            {
                hasDamage = true;
                session.Note(damage);
            }, cancellationToken);
            var id = result.GetValue(cluster);
            manifests = [.. manifests.Where(backup => id is null || backup.Cluster.ClusterId == id)];
            if (IsJson(session, result.GetValue(json)))
            {
                WriteJson(session, manifests);
            }
            else if (!result.GetValue(topics))
            {
                var table = session.OutputText.Table("time", "topics", "records", "size", "cluster");
                foreach (var backup in manifests)
                {
                    table.AddRow(
                        BackupTime.Format(backup.Time),
                        Quantity.Count(backup.Topics.Count),
                        Quantity.Count(backup.Entries),
                        Quantity.Bytes(backup.Topics.Sum(topic => topic.Bytes)),
                        backup.Cluster.ClusterId.EscapeMarkup());
                }

                session.Output.Write(session.OutputText.Render(table));
            }
            else if (manifests.Count > 0)
            {
                var chosen = new BackupSelection(Last: null, id, Topics: null).Choose(store.Location, manifests, hasUnreadable: false);
                var table = session.OutputText.Table("topic", "partitions", "records", "size");
                foreach (var topic in chosen.Topics)
                {
                    table.AddRow(
                        topic.Saved.Name.EscapeMarkup(),
                        Quantity.Count(topic.Partitions.Count),
                        Quantity.Count(topic.Entries),
                        Quantity.Bytes(topic.Bytes));
                }

                session.Output.Write(session.OutputText.Render(table));
            }

            return hasDamage ? ExitCode.Refused : ExitCode.Done;
        });
        return command;
    }

    private static void WriteJson(CommandSession session, IReadOnlyList<BackupManifest> manifests)
    {
        var results = new JsonResults(session.Output);
        foreach (var backup in manifests)
        {
            results.WriteObject(json =>
            {
                json.WriteString("time"u8, BackupTime.Format(backup.Time));
                json.WriteString("cluster_id"u8, backup.Cluster.ClusterId);
                WriteWarnings(json, backup);
                json.WriteStartArray("topics"u8);
                foreach (var topic in backup.Topics)
                {
                    json.WriteStartObject();
                    json.WriteString("topic"u8, topic.Saved.Name);
                    json.WriteNumber("partitions"u8, topic.Partitions.Count);
                    json.WriteNumber("entries"u8, topic.Entries);
                    json.WriteNumber("bytes"u8, topic.Bytes);
                    json.WriteEndObject();
                }

                json.WriteEndArray();
            });
        }
    }

    private static void WriteWarnings(Utf8JsonWriter json, BackupManifest backup)
    {
        json.WriteStartArray("warnings"u8);
        foreach (var warning in backup.AllWarnings)
        {
            json.WriteStringValue(warning);
        }

        json.WriteEndArray();
    }

    public static string TopicsText(int count) => count == 1 ? "1 topic" : $"{Quantity.Count(count)} topics";

    public static string EntriesText(long count) => count == 1 ? "1 record" : $"{Quantity.Count(count)} records";

    private sealed record Request(IObjectStore Target, int Keep, TimeSpan RetryFor, bool IsQuiet, bool IsJson);
}
