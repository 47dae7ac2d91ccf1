using System.Text.Json;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Rendering;
using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Cli.Groups;

/// <summary>The group that a command changes. A null kind, topic or partition list matches all.</summary>
internal sealed record GroupSelection(string Group, GroupKind? Kind, string? Topic, IReadOnlyList<int>? Partitions = null);

/// <summary>Lists, describes, resets and deletes Kafka and native consumer groups.</summary>
internal sealed class GroupOperations(CommandSession session)
{
    private bool IsJson => session.Settings.Format == OutputFormat.Json;

    public async Task<ExitCode> ListAsync(string? topic, CancellationToken cancellationToken)
    {
        var groups = await session.Client.ListGroupsAsync(topic, cancellationToken);
        if (IsJson)
        {
            var json = new JsonResults(session.Output);
            foreach (var (group, lag) in await AddLagAsync(groups, topic, cancellationToken))
            {
                json.WriteObject(fields => GroupTables.Write(fields, group, lag, topic));
            }
        }
        else if (groups.Count == 0)
        {
            var visible = session.Settings.Security is { User: null, Token: null, Certificate: null } ? "" : " that you may describe";
            session.Note(
                $"{(topic is null ? "the cluster" : $"'{topic}'")} has no consumer groups{visible}: a group's first consumer creates it");
        }
        else
        {
            // When a topic's groups are listed to a pipe, print one name per line, because scripts rely on that format.
            session.Output.Write(topic is not null && !session.Context.Console.Facts.OutputIsTerminal
                ? string.Concat(groups.Select(static group => GroupTables.Printable(group.Group) + "\n"))
                : GroupTables.Of(await AddLagAsync(groups, topic, cancellationToken), session.OutputText));
        }

        return ExitCode.Done;
    }

    public async Task<ExitCode> DescribeAsync(GroupSelection selection, CancellationToken cancellationToken)
    {
        var groups = await FindAsync(selection, cancellationToken);
        foreach (var (index, found) in (groups.Length > 0 ? groups : throw Unknown(selection)).Index())
        {
            var group = await AddQueueStatusAsync(found, cancellationToken);
            session.Output.Write(IsJson
                ? JsonSerializer.Serialize(group, ProtocolJson.Default.GroupDetailDocument) + "\n"
                : (index > 0 ? "\n" : "") + GroupTables.Of(group, session.OutputText));
            if (!IsJson && group.Queue?.Status is { } status)
            {
                QueueStatus.Print(session, status, (group.Offsets[0].Topic, group.Group));
            }

            if (!IsJson && group.Offsets.Any(static row => row is { Offset: null, Lag: > 0 }))
            {
                session.Note("the lag counts from the log start where no offset is committed");
            }

            foreach (var row in group.Offsets.Where(row => !IsJson && row.BlockedBy is not null))
            {
                session.Warn(GroupTables.Printable($"partition {row.Partition} of '{row.Topic}' is blocked by the open transaction of "
                    + $"'{row.BlockedBy}': see `transactions describe {row.BlockedBy}`"));
            }
        }

        return ExitCode.Done;
    }

    /// <summary>
    /// Resets the group's offsets in the selected topic. Without a selected topic, resets every topic in which the group has offsets.
    /// </summary>
    public async Task<ExitCode> ResetAsync(GroupSelection selection, LogPosition to, bool isDryRun, CancellationToken cancellationToken)
    {
        var groups = await FindAsync(selection, cancellationToken);
        var kind = KindOf(selection, groups);
        string[] topics = selection.Topic is { } only ? [only] : TopicsOf(selection, groups);
        List<(string Topic, PartitionOffsetDocument Offsets)> rows = [];
        try
        {
            foreach (var topic in topics)
            {
                var request = new ResetOffsetsRequest(selection.Group, kind, topic, to, selection.Partitions, isDryRun);
                rows.AddRange((await session.Client.ResetOffsetsAsync(request, cancellationToken)).Select(offsets => (topic, offsets)));
            }
        }
        finally
        {
            // After a failure, the rows show which topics were already reset.
            WriteReset(rows, isDryRun);
        }

        rows.ForEach(row => PositionOption.WarnIfClamped(session, row.Topic, to, row.Offsets));
        if (groups.Length == 0)
        {
            session.Warn($"group '{selection.Group}' did not exist: a reset creates it");
        }
        else if (!isDryRun && rows.All(static row => row.Offsets.Previous == row.Offsets.Offset))
        {
            session.Note($"group '{selection.Group}' was already at these offsets");
        }

        return ExitCode.Done;
    }

    /// <summary>Deletes the Kafka group, or the native group of the selected topic.</summary>
    public async Task<ExitCode> DeleteAsync(GroupSelection selection, CancellationToken cancellationToken)
    {
        if (selection is { Kind: GroupKind.Kafka, Topic: { } topic })
        {
            throw new CliException(
                ExitCode.Usage,
                $"a Kafka group is deleted with its offsets in all topics: omit the topic, or run "
                    + $"`groups delete-offsets {selection.Group} --topic {topic}`");
        }

        var groups = await FindAsync(selection, cancellationToken);
        var orphans = groups.Any(static group => group.Queue is not null)
            ? await OpenLetterGuard.FindWarningsAsync(session.Client, selection.Topic, selection.Group, cancellationToken)
            : [];
        await ((groups.Length > 0 ? KindOf(selection, groups) : throw Unknown(selection)) == GroupKind.Kafka
            ? session.Client.DeleteKafkaGroupAsync(selection.Group, cancellationToken)
            : session.Client.ForgetGroupAsync(TopicsOf(selection, groups)[0], selection.Group, cancellationToken));
        Array.ForEach(orphans, session.Warn);
        session.Results.ClusterDone();
        return ExitCode.Done;
    }

    /// <summary>True if only a Kafka group has this name. False if the topic has a native group of that name.</summary>
    public async Task<bool> IsKafkaGroupAsync(string topic, string group, CancellationToken cancellationToken)
    {
        var groups = await session.Client.DescribeGroupAsync(group, topic, cancellationToken);
        if (groups.Count > 1)
        {
            session.Note(
                $"'{group}' names a native group and a Kafka group. Only the native group is changed; pass --kind kafka to change the "
                    + $"Kafka group");
        }

        return groups is [{ Kind: GroupKind.Kafka }];
    }

    /// <summary>Warns a native consumer whose group has the name of a Kafka group.</summary>
    public async Task WarnIfKafkaGroupAsync(string topic, string group, CancellationToken cancellationToken)
    {
        if (await FindAsync(new GroupSelection(group, GroupKind.Kafka, topic), cancellationToken).OrUnknownAsync() is [_, ..])
        {
            session.Warn(
                $"'{group}' is a Kafka group, but this command uses a separate native group of that name, with its own offsets. "
                    + $"Remove the native group with `groups delete {topic} {group} --kind native`");
        }
    }

    /// <summary>Returns the stored offsets of the selected groups and partitions, or null if the broker does not report them.</summary>
    public async Task<long[]?> FindOffsetsAsync(GroupSelection selection, CancellationToken cancellationToken) =>
        (await FindAsync(selection, cancellationToken).OrUnknownAsync())
            ?.SelectMany(static group => group.Offsets)
            .Where(stored => selection.Partitions?.Contains(stored.Partition) != false)
            .Select(static stored => stored.Offset)
            .OfType<long>()
            .ToArray();

    private async Task<GroupDetailDocument> AddQueueStatusAsync(GroupDetailDocument group, CancellationToken cancellationToken)
    {
        if (group is not { Queue: { } queue, Offsets: [var first, ..] })
        {
            return group;
        }

        var status = await QueueStatus.FindAsync(session, first.Topic, group.Group, cancellationToken);
        return group with { Queue = queue with { Status = status } };
    }

    private static GroupKind KindOf(GroupSelection selection, GroupDetailDocument[] groups) =>
        selection.Kind ?? groups.Select(static group => group.Kind).Distinct().ToArray() switch
        {
            [var kind] => kind,
            [] => throw new CliException(
                ExitCode.Refused, $"{Unknown(selection).Message}, or create it by passing --topic and --kind kafka or --kind native"),
            _ => throw new CliException(
                ExitCode.Usage, $"'{selection.Group}' names a Kafka group and a native group: pass --kind kafka or --kind native"),
        };

    private static string[] TopicsOf(GroupSelection selection, GroupDetailDocument[] groups)
    {
        string[] topics =
            [.. groups.SelectMany(static group => group.Offsets, static (_, offsets) => offsets.Topic).Distinct(StringComparer.Ordinal)];
        return topics.Length == 0 ? throw new CliException(ExitCode.Usage, $"group '{selection.Group}' has no offsets: pass --topic")
            : groups.Length > 1 ? throw new CliException(
                ExitCode.Usage, $"the topics {string.Join(", ", topics)} each have a native group '{selection.Group}': specify the topic")
            : topics;
    }

    private static CliException Unknown(GroupSelection selection) =>
        new(ExitCode.Refused, $"group '{selection.Group}' does not exist: list the groups with `groups list`");

    private async Task<GroupDetailDocument[]> FindAsync(GroupSelection selection, CancellationToken cancellationToken) =>
    [
        .. (await session.Client.DescribeGroupAsync(selection.Group, selection.Topic, cancellationToken))
            .Where(group => selection.Kind is null || group.Kind == selection.Kind),
    ];

    /// <summary>A group's lag is null if it has no offsets, if a partition has no leader, or if the user may not describe it.</summary>
    private async Task<(GroupSummaryDocument Group, long? Lag)[]> AddLagAsync(
        IReadOnlyList<GroupSummaryDocument> groups, string? topic, CancellationToken cancellationToken)
    {
        var rows = new (GroupSummaryDocument, long?)[groups.Count];
        var options = new ParallelOptions { MaxDegreeOfParallelism = 16, CancellationToken = cancellationToken };
        await Parallel.ForAsync(0, rows.Length, options, async (index, token) =>
        {
            var group = groups[index];
            var selection = new GroupSelection(group.Group, group.Kind, topic ?? (group.Topics is [var only] ? only : null));
            var offsets = (await FindAsync(selection, token).OrUnknownAsync())?.FirstOrDefault()?.Offsets;
            rows[index] = (group, offsets is [_, ..] ? offsets.Aggregate((long?)0, static (sum, row) => sum + row.Lag) : null);
        });
        return rows;
    }

    private void WriteReset(List<(string Topic, PartitionOffsetDocument Offsets)> rows, bool isDryRun)
    {
        if (IsJson)
        {
            var json = new JsonResults(session.Output);
            rows.ForEach(row => json.WriteObject(fields => GroupTables.Write(fields, row.Topic, row.Offsets, isDryRun)));
        }
        else if (rows.Count > 0)
        {
            session.Output.Write(GroupTables.Of(rows, session.OutputText));
            if (isDryRun)
            {
                session.Note("dry run: no offset was changed");
            }
        }
    }
}
