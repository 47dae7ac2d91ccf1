using System.CommandLine;
using Walrus.Cli.Common;
using Walrus.Cli.Groups;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Rendering;
using Walrus.Cli.Settings;
using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Cli.Topics;

/// <summary>The <c>topics</c> commands.</summary>
internal static class TopicsCommand
{
    public static Command Create(CommandRunner runner)
    {
        var list = new Command("list", "List the topics");
        runner.BindConnected(list, (session, _, cancellationToken) => RunAsync(session, cancellationToken));
        var described = Arguments.Topic();
        var describe = new Command("describe", "Show a topic's settings, partitions and segments") { described };
        runner.BindConnected(
            describe,
            (session, result, cancellationToken) => DescribeAsync(session, result.GetRequiredValue(described), cancellationToken));
        var deleted = Arguments.Topic();
        var force = new Option<bool>("--force") { Description = "Also delete pending scheduled records and open dead letters" };
        var delete = new Command("delete", "Permanently delete a topic and its records") { deleted, force };
        runner.BindConnected(delete, (session, result, cancellationToken) =>
            DeleteAsync(session, result.GetRequiredValue(deleted), result.GetValue(force), cancellationToken));
        var configured = Arguments.Topic();
        var settings = Arguments.Settings(ArgumentArity.OneOrMore);
        var configure = new Command("configure", "Change a topic's settings. Omitted settings stay unchanged") { configured, settings };
        runner.BindConnected(configure, (session, result, cancellationToken) =>
            ConfigureAsync(session, result.GetRequiredValue(configured), Arguments.PatchOf(result.GetValue(settings))!, cancellationToken));
        var command = new Command("topics", "List or manage topics")
        {
            list, describe, CreateCreate(runner), CreateAddPartitions(runner), configure, CompactCommand.Create(runner),
            ScheduleCommand.Create(runner), DeleteRecordsCommand.Create(runner), CreateTrim(runner), delete,
        };
        runner.BindConnected(command, (session, _, cancellationToken) => RunAsync(session, cancellationToken));
        return command;
    }

    public static async Task<ExitCode> RunAsync(CommandSession session, CancellationToken cancellationToken)
    {
        session.Results.Topics(await session.Client.TopicsAsync(cancellationToken));
        return ExitCode.Done;
    }

    public static async Task<ExitCode> DescribeAsync(CommandSession session, string topic, CancellationToken cancellationToken)
    {
        if (session.Settings.Format == OutputFormat.Json)
        {
            session.Output.WriteLine(await session.Client.DescribeJsonAsync(topic, cancellationToken));
        }
        else
        {
            session.Output.Write(OperatorTables.Of(await session.Client.DescribeAsync(topic, cancellationToken), session.OutputText));
        }

        return ExitCode.Done;
    }

    public static async Task<ExitCode> DeleteAsync(CommandSession session, string topic, bool isForced, CancellationToken cancellationToken)
    {
        var described = await session.Client.DescribeAsync(topic, cancellationToken).OrUnknownAsync();
        if (!isForced && await DeletionWarning.FindPendingAsync(session.Client, topic, described, cancellationToken) is { } pending)
        {
            throw new CliException(
                ExitCode.Refused, $"'{topic}' has {pending}: to lose them, run `walrus-cli topics delete {topic} --force`");
        }

        var warning = DeletionWarning.Find(topic, described);
        var orphans = described is null ? [] : await OpenLetterGuard.FindWarningsAsync(session.Client, topic, null, cancellationToken);
        await session.Client.DeleteAsync(topic, cancellationToken);
        session.Results.Done(topic);
        Array.ForEach(warning is null ? orphans : [warning, .. orphans], session.Warn);

        return ExitCode.Done;
    }

    /// <summary>Deletes the segments before <paramref name="firstSegment"/>.</summary>
    public static async Task<ExitCode> TrimAsync(
        CommandSession session, string topic, int firstSegment, int partition, bool isForced, CancellationToken cancellationToken)
    {
        var described = isForced ? null : await session.Client.DescribeAsync(topic, cancellationToken).OrUnknownAsync();
        if (OpenLetterGuard.IsLetterTopic(described) && described?.Partitions.ElementAtOrDefault(partition) is { } trimmed)
        {
            var starts = new long[described.Partitions.Count];
            starts[partition] = trimmed.Segments.FirstOrDefault(segment => segment.Segment >= firstSegment)?.Base ?? long.MaxValue;
            await OpenLetterGuard.RequireNoneBelowAsync(session.Client, topic, starts, cancellationToken);
        }

        var before = await FindStartAsync(session, topic, partition, cancellationToken);
        await session.Client.TrimAsync(topic, firstSegment, partition, cancellationToken);
        session.Results.Done(topic);
        if (before is not null && before == await FindStartAsync(session, topic, partition, cancellationToken))
        {
            session.Note(
                $"walrus-cli: no data precedes segment {firstSegment}, so nothing was freed. To free space, set a size limit, "
                    + $"such as 'topics configure {topic} retention_bytes=1GiB', or delete the whole topic with 'topics delete {topic}'");
        }

        return ExitCode.Done;
    }

    private static Command CreateCreate(CommandRunner runner)
    {
        var (topic, settings) = (Arguments.Topic(), Arguments.Settings(ArgumentArity.ZeroOrMore));
        var partitions = Arguments.Number("--partitions", "Number of partitions (default: 1)", "N", 1, PartitionNumber.PartitionsMax, "-p");
        var replicas =
            Arguments.Number("--replicas", "Replication factor (default: the cluster's)", "N", 1, NodeId.ReplicationFactorMax, "-r");
        var ifNotExists = new Option<bool>("--if-not-exists") { Description = "Succeed without changes if the topic exists" };
        var create = new Command("create", "Create a topic") { topic, settings, partitions, replicas, ifNotExists };
        runner.BindConnected(create, async (session, result, cancellationToken) =>
        {
            var (name, patch) = (result.GetRequiredValue(topic), Arguments.PatchOf(result.GetValue(settings)));
            if (SettingsParser.TryParse([name], out _, out _))
            {
                throw new CliException(ExitCode.Usage, $"'{name}' is a setting: put the topic's name before the settings");
            }

            if (result.GetValue(replicas) is { } factor)
            {
                if (patch is { ReplicationFactor.IsGiven: true } && patch.ReplicationFactor.Value != factor)
                {
                    throw new CliException(ExitCode.Usage, $"--replicas {factor} contradicts {SettingNames.ReplicationFactor}: omit one");
                }

                patch = (patch ?? new SettingsPatch()) with { ReplicationFactor = new SettingChange<int>((int)factor) };
            }

            try
            {
                await session.Client.CreateTopicAsync(name, (int)(result.GetValue(partitions) ?? 1), patch, cancellationToken);
                session.NoteSettings(patch);
                if (patch?.Configs is not null)
                {
                    WarnIfIneffective(session, patch, await session.Client.DescribeAsync(name, cancellationToken).OrUnknownAsync());
                }
            }
            catch (ServerErrorException exists) when (exists.Code == ServerErrorCode.TopicAlreadyExists && result.GetValue(ifNotExists))
            {
                session.Note($"topic '{name}' exists and was not changed");
            }

            session.Results.Done(name);
            return ExitCode.Done;
        });
        return create;
    }

    private static Command CreateAddPartitions(CommandRunner runner)
    {
        var (topic, total) =
            (Arguments.Topic(), Arguments.Number("--total", "The new partition count", "N", 1, PartitionNumber.PartitionsMax));
        total.Required = true;
        var add = new Command("add-partitions", "Raise a topic's partition count. Keys then map to other partitions") { topic, total };
        runner.BindConnected(add, (session, result, cancellationToken) =>
            AddPartitionsAsync(session, result.GetRequiredValue(topic), (int)result.GetValue(total)!, cancellationToken));
        return add;
    }

    private static async Task<ExitCode> AddPartitionsAsync(
        CommandSession session, string topic, int total, CancellationToken cancellationToken)
    {
        var before = await session.Client.DescribeAsync(topic, cancellationToken).OrUnknownAsync();
        if (before?.Partitions.Count == total)
        {
            session.NoteUnchanged($"topic '{topic}' already has a partition count of {total}");
        }
        else
        {
            await session.Client.CreatePartitionsAsync(topic, total, cancellationToken);
            if (before is not null && KeyMovement.OfAddedPartitions(before) is { } warning)
            {
                session.Warn(warning);
            }
        }

        session.Results.Done(topic);
        return ExitCode.Done;
    }

    private static void WarnIfIneffective(CommandSession session, SettingsPatch change, DescriptionDocument? topic)
    {
        foreach (var warning in IneffectiveSettings.Find(change, topic))
        {
            session.Warn(warning);
        }
    }

    /// <summary>Returns the log start offset, or null if the broker does not report it.</summary>
    private static bool Expires(DescriptionDocument topic) => topic.Settings.RetentionAge > 0 || topic.Settings.RetentionBytes > 0;

    private static Command CreateTrim(CommandRunner runner)
    {
        var topic = Arguments.Topic();
        var first = Arguments.Place("SEGMENT", "First segment to keep, as listed by `topics describe`", 1, int.MaxValue);
        var partition = Arguments.Number("--partition", "Partition number (default: 0)", "P", 0, PartitionNumber.PartitionsMax - 1, "-p");
        var force = new Option<bool>("--force") { Description = "Also delete open dead letters" };
        var trim = new Command("trim", "Permanently delete the segments before SEGMENT, including lost ones that block consumers")
        {
            topic, first, partition, force,
        };
        runner.BindConnected(trim, (session, result, cancellationToken) => TrimAsync(
            session,
            result.GetRequiredValue(topic),
            (int)result.GetRequiredValue(first),
            (int)(result.GetValue(partition) ?? 0),
            result.GetValue(force),
            cancellationToken));
        return trim;
    }

    private static async Task<long?> FindStartAsync(
        CommandSession session, string topic, int partition, CancellationToken cancellationToken)
    {
        // An internal topic can be trimmed, but not described.
        var state = await session.Client.StateAsync(topic, cancellationToken).OrUnknownAsync();
        return partition < state?.Partitions.Count ? state.Partitions[partition].StartOffset : null;
    }

    public static async Task<ExitCode> ConfigureAsync(
        CommandSession session, string topic, SettingsPatch change, CancellationToken cancellationToken)
    {
        var before = await session.Client.DescribeAsync(topic, cancellationToken).OrUnknownAsync();
        await session.Client.ConfigureAsync(topic, change, cancellationToken);
        session.NoteSettings(change);
        var after = before is null ? null : await session.Client.DescribeAsync(topic, cancellationToken).OrUnknownAsync();
        WarnIfIneffective(session, change, after);
        if (before is not null && after is not null)
        {
            if (HaveSameSettings(before, after))
            {
                session.NoteUnchanged($"topic '{topic}' already has these settings");
            }
            else if (KeyMovement.OfPartitioner(after, before.Settings.Partitioner) is { } warning)
            {
                session.Warn(warning);
            }

            if (OpenLetterGuard.IsLetterTopic(after) && !Expires(before) && Expires(after))
            {
                session.Warn($"'{topic}' is a dead-letter topic, and retention will now delete its open letters too");
            }

            if (before.Schedule is { Pending: > 0 and var pending } && after.Schedule is null)
            {
                session.Warn($"the pending records of '{topic}' ({Quantity.Count(pending)}) are no longer delivered, and can expire");
            }
        }

        session.Results.Done(topic);
        return ExitCode.Done;
    }

    private static bool HaveSameSettings(DescriptionDocument before, DescriptionDocument after) =>
        before.OwnSettings == after.OwnSettings
        && before.InheritedRetention == after.InheritedRetention
        && (before.Configs?.ToHashSet() ?? []).SetEquals(after.Configs?.ToArray() ?? []);
}
