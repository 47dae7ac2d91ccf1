using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Text.Json;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Rendering;
using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Cli.Commands;

/// <summary><c>groups list</c>, <c>groups describe</c>, <c>groups seek</c>, <c>groups delete</c>, <c>groups retry</c></summary>
internal static class GroupsCommand
{
    public static Command Create(CommandRunner runner)
    {
        var listed = Arguments.Topic();
        var list = new Command("list", "List a topic's consumer groups") { listed };
        runner.BindConnected(
            list, (session, result, cancellationToken) => ListAsync(session, result.GetRequiredValue(listed), cancellationToken));
        var (describedTopic, described) = (Arguments.Topic(), Arguments.Group());
        var describe = new Command("describe", "Show a group's offsets and lag") { describedTopic, described };
        runner.BindConnected(describe, (session, result, cancellationToken) =>
            DescribeAsync(session, result.GetRequiredValue(describedTopic), result.GetRequiredValue(described), cancellationToken));
        var (soughtTopic, sought) = (Arguments.Topic(), Arguments.Group());
        var place =
            new Argument<(SeekPlace Place, long Offset)>("PLACE") { Description = "start, end, or an offset", CustomParser = ParsePlace };
        var partition = Arguments.Number(
            "--partition",
            "Partition to reset. Required for an offset if the topic has several (default: all)",
            "P",
            0,
            Limits.TopicPartitionsMax - 1,
            "-p");
        var seek = new Command(
            "seek",
            "Reset a group's offsets and discard its in-flight deliveries. Creates the group if needed")
            {
                soughtTopic,
                sought,
                place,
                partition,
            };
        runner.BindConnected(seek, (session, result, cancellationToken) => SeekAsync(
            session,
            result.GetRequiredValue(soughtTopic),
            result.GetRequiredValue(sought),
            result.GetRequiredValue(place),
            (int?)result.GetValue(partition),
            cancellationToken));
        var (deletedTopic, deleted) = (Arguments.Topic(), Arguments.Group());
        var delete = new Command("delete", "Delete a consumer group") { deletedTopic, deleted };
        runner.BindConnected(delete, (session, result, cancellationToken) =>
            DeleteAsync(session, result.GetRequiredValue(deletedTopic), result.GetRequiredValue(deleted), cancellationToken));
        var (retriedTopic, retried) = (Arguments.Topic(), Arguments.Group());
        var letters = new Option<string?>("--from") { Description = "Dead-letter topic (default: TOPIC.GROUP.dead)", HelpName = "TOPIC" };
        var retry = new Command(
            "retry",
            "Return a group's dead letters to the topic. Hosted consumers of other groups skip them") { retriedTopic, retried, letters };
        runner.BindConnected(retry, (session, result, cancellationToken) => RetryAsync(
            session,
            result.GetValue(letters) ?? $"{result.GetRequiredValue(retriedTopic)}.{result.GetRequiredValue(retried)}.dead",
            cancellationToken));
        return new Command("groups", "Manage native consumer groups") { list, describe, seek, delete, retry };
    }

    public static async Task<ExitCode> ListAsync(CommandSession session, string topic, CancellationToken cancellationToken)
    {
        session.Results.Groups(topic, await session.Client.GroupsAsync(topic, cancellationToken));
        return ExitCode.Done;
    }

    public static async Task<ExitCode> DescribeAsync(
        CommandSession session, string topic, string group, CancellationToken cancellationToken)
    {
        var document = await session.Client.GroupAsync(topic, group, cancellationToken);
        if (session.Settings.Format == OutputFormat.Json)
        {
            session.Output.WriteLine(JsonSerializer.Serialize(document, ProtocolJson.Default.GroupDocument));
        }
        else
        {
            session.Output.Write(GroupTables.Of(document, session.OutputText));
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
        await session.Client.SeekGroupAsync(topic, group, to.Place, to.Offset, partition, cancellationToken);
        session.Results.Done(topic);
        return ExitCode.Done;
    }

    public static async Task<ExitCode> DeleteAsync(CommandSession session, string topic, string group, CancellationToken cancellationToken)
    {
        await session.Client.ForgetGroupAsync(topic, group, cancellationToken);
        session.Results.Done(topic);
        return ExitCode.Done;
    }

    /// <summary>Republishes dead letters.</summary>
    public static async Task<ExitCode> RetryAsync(CommandSession session, string letters, CancellationToken cancellationToken)
    {
        var returned = await DeadLetter.ReturnAsync(session.Client, letters, cancellationToken);
        session.Note($"{Quantity.Count(returned)} {(returned == 1 ? "entry" : "entries")} of '{letters}' sent back");
        session.Results.Done(letters);
        return ExitCode.Done;
    }

    /// <summary>Runs the shell's TAKE or RECEIVE.</summary>
    public static async Task<ExitCode> ReadAsync(
        CommandSession session, string topic, string group, TimeSpan? visibility, int count, CancellationToken cancellationToken)
    {
        var deliveries = visibility is { } time
            ? await session.Client.ReceiveBatchAsync(topic, group, count, time, cancellationToken: cancellationToken)
            : await session.Client.TakeBatchAsync(topic, group, count, cancellationToken: cancellationToken);
        foreach (var delivery in deliveries)
        {
            if (delivery.IsToBeAcknowledged && session.Settings.Format == OutputFormat.Text)
            {
                session.Note($"receipt {delivery.Entry.Receipt}, delivered {delivery.Count} times");
            }

            session.Results.Delivered(topic, delivery.Entry);
        }

        if (deliveries.Count == 0)
        {
            session.Results.Taken(topic, payload: null);
        }

        return ExitCode.Done;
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
        _ => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var offset) && offset <= Limits.MetadataNumberMax
            ? (SeekPlace.Offset, offset)
            : null,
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
