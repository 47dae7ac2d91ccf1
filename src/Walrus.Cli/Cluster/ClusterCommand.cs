using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using Walrus.Backup;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Rendering;
using Walrus.Cli.Topics;
using Walrus.Protocol;

namespace Walrus.Cli.Cluster;

/// <summary><c>cluster status</c>, <c>cluster defaults</c>, <c>cluster level</c>, <c>cluster rotate-secret</c></summary>
internal static class ClusterCommand
{
    public static Command Create(CommandRunner runner)
    {
        var status =
            new Command("status", "Show the Raft leader, the nodes and replication health. Exits with 4 if the cluster is unhealthy");
        runner.BindConnected(status, (session, _, cancellationToken) => StatusAsync(session, cancellationToken));
        var settings = Arguments.Settings(ArgumentArity.ZeroOrMore);
        var dryRun = new Option<bool>("--dry-run") { Description = "Only list the topics whose retention the change would shorten" };
        var defaults = new Command("defaults", "Show or change the default topic settings") { settings, dryRun };
        runner.BindConnected(defaults, (session, result, cancellationToken) =>
            Arguments.PatchOf(result.GetValue(settings)) is var change && change is not null && result.GetValue(dryRun)
                ? PreviewAsync(session, change, cancellationToken)
                : DefaultsAsync(session, change, cancellationToken));
        var target = new Argument<long?>("LEVEL")
        {
            Description = "Format level to raise the cluster to. Omit to show the current level",
            Arity = ArgumentArity.ZeroOrOne,
        };
        target.Validators.Add(result =>
        {
            if (result.Tokens.Count > 0 && !ushort.TryParse(result.Tokens[0].Value, NumberStyles.None, CultureInfo.InvariantCulture, out _))
            {
                result.AddError($"LEVEL: '{result.Tokens[0].Value}' is not a number from 0 to {ushort.MaxValue}");
            }
        });
        var level = new Command(
            "level", "Show the format level, or raise it after all nodes are upgraded. Raising it prevents a downgrade") { target };
        runner.BindConnected(
            level, (session, result, cancellationToken) => LevelAsync(session, (int?)result.GetValue(target), cancellationToken));
        var rotate = new Command("rotate-secret", "Replace the secret with which the nodes authenticate each other");
        runner.BindConnected(rotate, (session, _, cancellationToken) => RotateSecretAsync(session, cancellationToken));
        return new Command("cluster", "Show cluster status, and manage defaults and the format level")
        {
            status, defaults, level, rotate, DiagnoseCommand.Create(runner),
        };
    }

    private static async Task<ExitCode> RotateSecretAsync(CommandSession session, CancellationToken cancellationToken)
    {
        var pending = (await session.Client.RotateSecretAsync(cancellationToken)).PendingNodes;
        if (pending.Count > 0)
        {
            session.Note(
                $"the old cluster secret is still valid, because these nodes have not stored the new one: {string.Join(", ", pending)}. "
                    + "Start or remove any that is down, then run this command again");
            return ExitCode.Refused;
        }

        session.Results.ClusterDone();
        return ExitCode.Done;
    }

    /// <summary>Shows the cluster status, followed by any health problems.</summary>
    public static async Task<ExitCode> StatusAsync(CommandSession session, CancellationToken cancellationToken)
    {
        var json = await session.Client.ClusterJsonAsync(cancellationToken);
        var cluster = JsonSerializer.Deserialize(json, ProtocolJson.Default.ClusterDocument)!;
        if (session.Settings.Format == OutputFormat.Json)
        {
            session.Output.WriteLine(json);
        }
        else
        {
            session.Output.Write(OperatorTables.Of(cluster, session.OutputText));
        }

        var faults = ClusterFaults.Of(cluster);
        foreach (var fault in faults)
        {
            session.Note(fault);
        }

        return faults.Count == 0 ? ExitCode.Done : ExitCode.Unwell;
    }

    /// <summary>Shows the defaults, or changes them.</summary>
    public static async Task<ExitCode> DefaultsAsync(CommandSession session, SettingsPatch? change, CancellationToken cancellationToken)
    {
        if (change is not null)
        {
            var before = await session.Client.DefaultsAsync(cancellationToken).OrUnknownAsync();
            await DefaultsChange.ApplyAsync(session.Client, change, session.Note, cancellationToken);
            session.NoteSettings(change);
            if (before is not null && before == await session.Client.DefaultsAsync(cancellationToken).OrUnknownAsync())
            {
                session.NoteUnchanged("the defaults already have these values");
            }
            else if (before is not null && change.Partitioner.IsGiven)
            {
                await WarnOfMovedKeysAsync(session, before.Partitioner, cancellationToken);
            }

            session.Results.ClusterDone();
        }
        else if (session.Settings.Format == OutputFormat.Json)
        {
            session.Output.WriteLine(await session.Client.DefaultsJsonAsync(cancellationToken));
        }
        else
        {
            session.Output.Write(SettingsTable.Of(await session.Client.DefaultsAsync(cancellationToken), session.OutputText));
        }

        return ExitCode.Done;
    }

    /// <summary>Warns about the topics that follow the default partitioner, which was <paramref name="previous"/>.</summary>
    private static async Task WarnOfMovedKeysAsync(CommandSession session, string? previous, CancellationToken cancellationToken)
    {
        var topics = await session.Client.TopicsAsync(cancellationToken).OrUnknownAsync();
        foreach (var topic in topics?.Where(static topic => topic.Partitions > 1) ?? [])
        {
            var description = await session.Client.DescribeAsync(topic.Name, cancellationToken).OrUnknownAsync();
            if (description is { OwnSettings.Partitioner: null } && KeyMovement.OfPartitioner(description, previous) is { } warning)
            {
                session.Warn(warning);
            }
        }
    }

    private static async Task<ExitCode> PreviewAsync(CommandSession session, SettingsPatch change, CancellationToken cancellationToken)
    {
        List<string> topics = [.. await session.Client.PreviewDefaultsAsync(change, cancellationToken)];
        session.NoteSettings(change);
        session.Note("dry run: no default was changed");
        if (session.Settings.Format == OutputFormat.Json)
        {
            new JsonResults(session.Output).WriteObject(json =>
            {
                json.WriteStartArray("shortened"u8);
                topics.ForEach(json.WriteStringValue);
                json.WriteEndArray();
            });
        }
        else
        {
            topics.ForEach(topic => session.Output.WriteLine(topic));
        }

        return ExitCode.Done;
    }

    /// <summary>Shows or raises the format level.</summary>
    public static async Task<ExitCode> LevelAsync(CommandSession session, int? target, CancellationToken cancellationToken)
    {
        var cluster = await session.Client.ClusterAsync(cancellationToken);

        if (target < cluster.Level)
        {
            session.NoteUnchanged($"the cluster is already at format level {cluster.Level}, above {target}. A level cannot be lowered");
            session.Results.ClusterDone();
            return ExitCode.Done;
        }

        if (target is { } level)
        {
            await session.Client.RaiseLevelAsync(level, cancellationToken);
            if (cluster.Level == level)
            {
                session.NoteUnchanged($"the cluster is already at format level {cluster.Level}");
            }

            session.Results.ClusterDone();
            return ExitCode.Done;
        }

        session.Output.WriteLine(LevelText.Of(cluster, session.Settings.Format));
        return ExitCode.Done;
    }
}
