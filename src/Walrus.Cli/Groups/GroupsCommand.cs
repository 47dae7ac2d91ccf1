using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Text.Json;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Rendering;
using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Cli.Groups;

/// <summary>
/// The <c>groups</c> commands. If a Kafka group and a native group have the same name, the forms with a TOPIC argument select the native
/// group.
/// </summary>
internal static class GroupsCommand
{
    public static Command Create(CommandRunner runner)
    {
        var listed = new Argument<string?>("TOPIC") { Description = "List only the groups of this topic", Arity = ArgumentArity.ZeroOrOne };
        var list = new Command("list", "List Kafka groups and native groups") { listed };
        runner.BindConnected(list, (session, result, cancellationToken) => ListAsync(session, result.GetValue(listed), cancellationToken));
        var describe = CreateForOneGroup(
            runner,
            new Command("describe", "Show a group's state, members, assignment and lag"),
            static (groups, selection, token) => groups.DescribeAsync(selection, token),
            DescribeAsync);
        var delete = CreateForOneGroup(
            runner,
            new Command("delete", "Delete a consumer group. A Kafka group must have no members"),
            static (groups, selection, token) => groups.DeleteAsync(selection, token),
            DeleteAsync);
        return new Command("groups", "Manage consumer groups")
        {
            list, describe, CreateReset(runner), CreateSeek(runner), delete, CreateDeleteOffsets(runner),
            QueueCommands.CreateQueue(runner), QueueCommands.CreateConfig(runner), LetterCommands.CreateList(runner),
            LetterCommands.CreateRetry(runner), LetterCommands.CreateDiscard(runner), QueueCommands.CreateUnblock(runner),
            QueueCommands.CreatePause(runner, isPaused: true), QueueCommands.CreatePause(runner, isPaused: false),
        };
    }

    public static Task<ExitCode> ListAsync(CommandSession session, string? topic, CancellationToken cancellationToken) =>
        new GroupOperations(session).ListAsync(topic, cancellationToken);

    public static async Task<ExitCode> DescribeAsync(
        CommandSession session, string topic, string group, CancellationToken cancellationToken)
    {
        GroupDocument document;
        try
        {
            document = await session.Client.GroupAsync(topic, group, cancellationToken);
        }
        catch (ServerErrorException unknown) when (unknown.Code == ServerErrorCode.UnknownGroup)
        {
            var groups = new GroupOperations(session);
            if (!await groups.IsKafkaGroupAsync(topic, group, cancellationToken))
            {
                throw;
            }

            return await groups.DescribeAsync(new GroupSelection(group, GroupKind.Kafka, topic), cancellationToken);
        }

        document = document with { Status = await QueueStatus.FindAsync(session, topic, group, cancellationToken) };
        if (session.Settings.Format == OutputFormat.Json)
        {
            session.Output.WriteLine(JsonSerializer.Serialize(document, ProtocolJson.Default.GroupDocument));
        }
        else
        {
            session.Output.Write(GroupTables.Of(document, session.OutputText));
            QueueStatus.Print(session, document.Status, (topic, group));
        }

        return ExitCode.Done;
    }

    public static async Task<ExitCode> SeekAsync(
        CommandSession session,
        string topic,
        string group,
        (SeekPlace Place, long Offset) to,
        int? partition,
        CancellationToken cancellationToken)
    {
        var groups = new GroupOperations(session);
        var selection = new GroupSelection(group, Kind: null, topic);
        var before = await groups.FindOffsetsAsync(selection, cancellationToken);
        if (await groups.IsKafkaGroupAsync(topic, group, cancellationToken))
        {
            var position = to.Place switch
            {
                SeekPlace.Start => new LogPosition(LogPositionKind.Start),
                SeekPlace.End => new LogPosition(LogPositionKind.End),
                _ => new LogPosition(LogPositionKind.Offset, to.Offset),
            };

            var only = partition;
            if (only is null && to.Place == SeekPlace.Offset)
            {
                var state = await session.Client.StateAsync(topic, cancellationToken);
                if (state.Partitions.Count != 1)
                {
                    throw new CliException(ExitCode.Usage, $"topic '{topic}' has several partitions: an offset also needs --partition");
                }

                only = 0;
            }

            var moved = await session.Client.ResetOffsetsAsync(
                new ResetOffsetsRequest(group, GroupKind.Kafka, topic, position, only is { } one ? [one] : null), cancellationToken);
            PositionOption.WarnIfClamped(session, topic, position, moved[0]);
        }
        else
        {
            await session.Client.SeekGroupAsync(topic, group, to.Place, to.Offset, partition, cancellationToken);
        }

        if (before is [])
        {
            session.Warn($"group '{group}' had no offsets in '{topic}': they were created");
        }
        else if (before is not null && await groups.FindOffsetsAsync(selection, cancellationToken) is { } now && now.SequenceEqual(before))
        {
            session.Note($"group '{group}' was already at these offsets");
        }

        session.Results.Done(topic);
        return ExitCode.Done;
    }

    public static async Task<ExitCode> DeleteAsync(CommandSession session, string topic, string group, CancellationToken cancellationToken)
    {
        if (await new GroupOperations(session).IsKafkaGroupAsync(topic, group, cancellationToken))
        {
            throw new CliException(
                ExitCode.Refused,
                $"'{group}' is a Kafka group: delete it with `groups delete {group}`, or its offsets with "
                    + $"`groups delete-offsets {group} --topic {topic}`");
        }

        var before = await new GroupOperations(session).FindOffsetsAsync(new(group, GroupKind.Native, topic), cancellationToken);
        var orphans = await OpenLetterGuard.FindWarningsAsync(session.Client, topic, group, cancellationToken);
        await session.Client.ForgetGroupAsync(topic, group, cancellationToken);
        Array.ForEach(orphans, session.Warn);
        if (before is [])
        {
            session.NoteUnchanged($"topic '{topic}' has no native group '{group}'");
        }

        session.Results.Done(topic);
        return ExitCode.Done;
    }

    /// <summary>Runs the shell's TAKE. The protocol's TAKE would finish the records before they are printed.</summary>
    public static async Task TakeAsync(CommandSession session, string topic, string group, int count, CancellationToken cancellationToken)
    {
        await new GroupOperations(session).WarnIfKafkaGroupAsync(topic, group, cancellationToken);
        if (await new GroupPrinter(session, topic, group, new GroupOptions(), PrintAsync).RunAsync(count, cancellationToken) == 0)
        {
            await ReportEmptyAsync(session, topic, cancellationToken);
        }

        ValueTask PrintAsync(Delivery delivery, CancellationToken _)
        {
            session.Results.Delivered(topic, delivery.Entry with { Receipt = DeliveredEntry.NoReceipt });
            return ValueTask.CompletedTask;
        }
    }

    /// <summary>Runs the shell's RECEIVE.</summary>
    public static async Task ReceiveAsync(
        CommandSession session, string topic, string group, TimeSpan visibility, int count, CancellationToken cancellationToken)
    {
        await new GroupOperations(session).WarnIfKafkaGroupAsync(topic, group, cancellationToken);
        var deliveries = await session.Client.ReceiveBatchAsync(topic, group, count, visibility, cancellationToken: cancellationToken);
        foreach (var delivery in deliveries)
        {
            if (session.Settings.Format == OutputFormat.Text)
            {
                session.Note($"receipt {delivery.Entry.Receipt}, delivered {delivery.Count} times");
            }

            session.Results.Delivered(topic, delivery.Entry);
        }

        if (deliveries.Count == 0)
        {
            await ReportEmptyAsync(session, topic, cancellationToken);
        }
    }

    /// <summary>Prints the result of the shell's ACK, RELEASE or EXTEND.</summary>
    public static async Task<ExitCode> SettleAsync(CommandSession session, Task<SettledReceipts> settling)
    {
        session.Results.Settled(await settling);
        return ExitCode.Done;
    }

    /// <summary>Parses a seek target. Returns null if invalid.</summary>
    public static (SeekPlace Place, long Offset)? PlaceOf(string text) => text switch
    {
        "start" => (SeekPlace.Start, 0),
        "end" => (SeekPlace.End, 0),
        _ => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var offset) && offset <= Offset.NumberMax
            ? (SeekPlace.Offset, offset)
            : null,
    };

    private static Task ReportEmptyAsync(CommandSession session, string topic, CancellationToken cancellationToken)
    {
        session.Results.Taken(topic, payload: null);
        return OpenTransactions.WarnAsync(session, topic, partitions: null, cancellationToken);
    }

    /// <summary>Creates a command that takes <c>GROUP</c> or <c>TOPIC GROUP</c>.</summary>
    private static Command CreateForOneGroup(
        CommandRunner runner,
        Command command,
        Func<GroupOperations, GroupSelection, CancellationToken, Task<ExitCode>> anyKind,
        Func<CommandSession, string, string, CancellationToken, Task<ExitCode>> inTopic)
    {
        var names = new Argument<string[]>("NAME") { Description = "GROUP, or TOPIC GROUP", Arity = new ArgumentArity(1, 2) };
        names.Validators.Add(result =>
        {
            if (result.Tokens is [var topic, var group])
            {
                Arguments.CheckTopic(topic.Value, result.AddError);
                Arguments.CheckGroup(group.Value, result.AddError);
            }
        });
        var kind = KindOption();
        command.Add(names);
        command.Add(kind);
        runner.BindConnected(command, (session, result, cancellationToken) => result.GetRequiredValue(names) switch
        {
            [var topic, var group] when KindOf(result, kind) is null => inTopic(session, topic, group, cancellationToken),
            var words => anyKind(
                new GroupOperations(session), new(words[^1], KindOf(result, kind), words.Length == 2 ? words[0] : null), cancellationToken),
        });
        return command;
    }

    private static Command CreateReset(CommandRunner runner)
    {
        var group = GroupArgument();
        var kind = KindOption();
        var to = PositionOption.Create("--to", "The new position (default: use --shift-by)");
        var topic = TopicOption("Topic to reset (default: every topic in which the group has offsets)");
        var partitions = Arguments.Partitions("Partitions to reset, such as 0,2 (default: all)");
        var dryRun = new Option<bool>("--dry-run") { Description = "Show the new offsets without storing them" };
        var shift = Arguments.Number(
            "--shift-by", "Move by N offsets, such as -5 (default: use --to)", "N", -Offset.NumberMax, Offset.NumberMax);
        var reset = new Command("reset", "Reset a group's offsets. A Kafka group must have no members")
        {
            group, to, shift, topic, partitions, dryRun, kind,
        };
        reset.Validators.Add(result =>
        {
            var hasPosition = result.GetResult(to) is not null;
            var hasShift = result.GetResult(shift) is not null;
            if (hasPosition == hasShift)
            {
                result.AddError("either --to or --shift-by is required");
            }
        });
        runner.BindConnected(reset, (session, result, cancellationToken) => new GroupOperations(session).ResetAsync(
            new GroupSelection(
                result.GetRequiredValue(group), KindOf(result, kind), result.GetValue(topic), Arguments.PartitionsOf(result, partitions)),
            PositionOption.Read(result, to, session) ?? new LogPosition(LogPositionKind.Current, result.GetValue(shift)!.Value),
            result.GetValue(dryRun),
            cancellationToken));
        return reset;
    }

    private static Command CreateSeek(CommandRunner runner)
    {
        var topic = Arguments.Topic();
        var group = Arguments.Group();
        var place =
            new Argument<(SeekPlace Place, long Offset)>("PLACE") { Description = "start, end, or an offset", CustomParser = ParsePlace };
        var partition = Arguments.Number(
            "--partition",
            "Partition to reset. Required for an offset if the topic has several (default: all)",
            "P",
            0,
            PartitionNumber.PartitionsMax - 1,
            "-p");
        var seek = new Command("seek", "Reset a group's offsets in one topic. Creates a native group if no group has this name")
        {
            topic, group, place, partition,
        };
        runner.BindConnected(seek, (session, result, cancellationToken) => SeekAsync(
            session,
            result.GetRequiredValue(topic),
            result.GetRequiredValue(group),
            result.GetRequiredValue(place),
            (int?)result.GetValue(partition),
            cancellationToken));
        return seek;
    }

    private static Command CreateDeleteOffsets(CommandRunner runner)
    {
        var group = GroupArgument();
        var topic = TopicOption("The topic. The group must not be subscribed to it");
        var partitions = Arguments.Partitions("Partitions whose offsets to delete, such as 0,2 (default: all)");
        topic.Required = true;
        var delete = new Command("delete-offsets", "Delete a Kafka group's offsets in a topic") { group, topic, partitions };
        runner.BindConnected(delete, async (session, result, cancellationToken) =>
        {
            var name = result.GetValue(topic)!;
            var selection =
                new GroupSelection(result.GetRequiredValue(group), GroupKind.Kafka, name, Arguments.PartitionsOf(result, partitions));
            var before = await new GroupOperations(session).FindOffsetsAsync(selection, cancellationToken);
            await session.Client.DeleteOffsetsAsync(selection.Group, name, selection.Partitions, cancellationToken);
            if (before is [])
            {
                session.NoteUnchanged($"group '{selection.Group}' has no offsets in these partitions of '{name}'");
            }

            session.Results.Done(name);
            return ExitCode.Done;
        });
        return delete;
    }

    private static Argument<string> GroupArgument() => new("GROUP") { Description = "The group's name" };

    private static Option<string?> TopicOption(string description) =>
        new("--topic", "-t") { Description = description, HelpName = "TOPIC" };

    private static Option<string?> KindOption() =>
        new Option<string?>("--kind") { Description = "The group's kind (default: the existing group's)", HelpName = "kafka|native" }
            .AcceptOnlyFromAmong("kafka", "native");

    private static GroupKind? KindOf(ParseResult result, Option<string?> kind) => result.GetValue(kind) switch
    {
        null => null,
        "kafka" => GroupKind.Kafka,
        _ => GroupKind.Native,
    };

    private static (SeekPlace Place, long Offset) ParsePlace(ArgumentResult result)
    {
        var text = result.Tokens[0].Value;
        if (PlaceOf(text) is not { } place)
        {
            result.AddError($"'{text}' is not a valid position: use 'start', 'end' or a non-negative offset");
            return default;
        }

        return place;
    }
}
