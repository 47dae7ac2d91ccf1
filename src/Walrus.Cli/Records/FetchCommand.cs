using System.CommandLine;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Client;

namespace Walrus.Cli.Records;

/// <summary><c>fetch TOPIC SEGMENT INDEX [--partition P] [--count N]</c></summary>
internal static class FetchCommand
{
    public static Command Create(CommandRunner runner)
    {
        var topic = Arguments.Topic();
        var segment = Arguments.Place("SEGMENT", "Segment number, starting at 1", 1, int.MaxValue);
        var index = Arguments.Place("INDEX", "Index of the record in the segment, starting at 0", 0, long.MaxValue);
        var partition = Arguments.Number("--partition", "Partition number (default: 0)", "P", 0, PartitionNumber.PartitionsMax - 1, "-p");
        var count = Arguments.Number("--count", "Maximum number of records (default: 1)", "N", 1, long.MaxValue, "-n");
        var command =
            new Command("fetch", "Read records by segment and index without consuming them") { topic, segment, index, partition, count };
        runner.BindConnected(command, (session, result, cancellationToken) => RunAsync(
            session,
            result.GetRequiredValue(topic),
            new LogEntry(
                (int)result.GetRequiredValue(segment), result.GetRequiredValue(index), (int)(result.GetValue(partition) ?? 0), default),
            result.GetValue(count) ?? 1,
            cancellationToken));
        return command;
    }

    /// <summary>Reads up to <paramref name="count"/> entries from the position of <paramref name="first"/>.</summary>
    public static async Task<ExitCode> RunAsync(
        CommandSession session, string topic, LogEntry first, long count, CancellationToken cancellationToken)
    {
        var index = first.Index;
        for (var read = 0L; read < count; read++)
        {
            var entry = await session.Client.FetchAsync(topic, first.Segment, index, first.Partition, cancellationToken);
            if (entry is not { } found)
            {
                session.Results.NotFetched(first.Segment, index, first.Partition);
                await OpenTransactions.WarnAsync(session, topic, [first.Partition], cancellationToken);
                break;
            }

            session.Results.Fetched(first with { Index = index, Payload = found.Payload });
            await session.Output.FlushIfFullAsync(cancellationToken);
            index = found.Next;
        }

        return ExitCode.Done;
    }
}
