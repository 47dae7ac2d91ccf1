using System.CommandLine;
using Spectre.Console;
using Walrus.Cli.Common;
using Walrus.Cli.Groups;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Rendering;
using Walrus.Protocol;
using static Walrus.Cli.Rendering.GroupTables;

namespace Walrus.Cli.Topics;

/// <summary><c>topics delete-records TOPIC</c></summary>
internal static class DeleteRecordsCommand
{
    public static Command Create(CommandRunner runner)
    {
        var (topic, partitions) = (Arguments.Topic(), Arguments.Partitions("The partitions, such as 0,2 (default: all)"));
        var before = PositionOption.Create("--before", "The first record to keep");
        var dryRun = new Option<bool>("--dry-run") { Description = "Only show the new log start offsets" };
        var force = new Option<bool>("--force") { Description = "Also delete open dead letters" };
        before.Required = true;
        var command = new Command("delete-records", "Permanently delete the oldest records") { topic, before, partitions, dryRun, force };
        runner.BindConnected(command, async (session, result, cancellationToken) =>
        {
            var request = new RecordDeletionRequest(
                result.GetRequiredValue(topic),
                PositionOption.Read(result, before, session)!.Value,
                Arguments.PartitionsOf(result, partitions),
                result.GetValue(dryRun));
            if (!request.DryRun && !result.GetValue(force))
            {
                await RejectOpenLettersAsync(session, request, cancellationToken);
            }

            Print(session, request, [.. (await session.Client.DeleteRecordsAsync(request, cancellationToken)).Partitions]);
            await OpenTransactions.WarnAsync(session, request.Topic, request.Partitions, cancellationToken);
            return ExitCode.Done;
        });
        return command;
    }

    private static async Task RejectOpenLettersAsync(CommandSession session, RecordDeletionRequest request, CancellationToken token)
    {
        var described = await session.Client.DescribeAsync(request.Topic, token).OrUnknownAsync();
        if (described is null || !OpenLetterGuard.IsLetterTopic(described))
        {
            return;
        }

        var starts = new long[described.Partitions.Count];
        foreach (var row in (await session.Client.DeleteRecordsAsync(request with { DryRun = true }, token)).Partitions)
        {
            starts[row.Partition] = row.Offset;
        }

        await OpenLetterGuard.RequireNoneBelowAsync(session.Client, request.Topic, starts, token);
    }

    private static void Print(CommandSession session, RecordDeletionRequest request, List<PartitionOffsetDocument> rows)
    {
        if (session.Settings.Format == OutputFormat.Json)
        {
            var json = new JsonResults(session.Output);
            rows.ForEach(row => json.WriteObject(fields => Write(fields, request.Topic, row, request.DryRun)));
        }
        else
        {
            var table = session.OutputText.Table("partition", "previous start", "start", "end");
            rows.ForEach(row => table.AddRow(Cell(row.Partition), Cell(row.Previous), Cell(row.Offset), Cell(row.End)));
            session.Output.Write(session.OutputText.Render(table));
        }

        if (request.DryRun)
        {
            session.Note("dry run: no record was deleted");
        }
        else if (rows.TrueForAll(static row => row.Previous == row.Offset))
        {
            session.NoteUnchanged("no record precedes this position");
        }
    }
}
