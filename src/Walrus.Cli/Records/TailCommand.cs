using System.CommandLine;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Topics;
using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Cli.Records;

/// <summary><c>tail TOPIC [--follow] [--from OFFSET] [--lines N] [--partition P]</c></summary>
internal static class TailCommand
{
    private const int LinesDefault = 10;

    public static Command Create(CommandRunner runner)
    {
        var topic = Arguments.Topic();
        var follow = new Option<bool>("--follow", "-f") { Description = "Wait for new records instead of stopping at the end" };
        var from = Arguments.Number("--from", "Offset to start at (default: show the last records)", "OFFSET", 0);
        var lines = Arguments.Number(
            "--lines", $"Number of records to show (default: {LinesDefault}, or all with --from)", "N", 0, long.MaxValue, "-n");
        var partition = Arguments.Number("--partition", "Partition number (default: 0)", "P", 0, PartitionNumber.PartitionsMax - 1, "-p");
        var command =
            new Command("tail", "Show the last records of a topic without consuming them") { topic, follow, from, lines, partition };
        runner.BindConnected(command, (session, result, cancellationToken) => RunAsync(
            session,
            new TailRequest(
                result.GetRequiredValue(topic),
                (int)(result.GetValue(partition) ?? 0),
                result.GetValue(from),
                result.GetValue(lines),
                result.GetValue(follow)),
            isPartitionGiven: result.GetValue(partition) is not null,
            cancellationToken));
        return command;
    }

    /// <summary>Asks where the last records begin. Returns null with --from.</summary>
    private static async Task<long?> FindLastRecordsAsync(CommandSession session, TailRequest request, CancellationToken cancellationToken)
    {
        var last = new LogPosition(LogPositionKind.End, Math.Min(request.Lines ?? LinesDefault, Offset.NumberMax));
        if (request.From is not null)
        {
            return null;
        }

        return (await session.Client.ListOffsetsAsync(request.Topic, last, [request.Partition], cancellationToken))[0].Offset;
    }

    private static async Task<ExitCode> RunAsync(
        CommandSession session, TailRequest request, bool isPartitionGiven, CancellationToken cancellationToken)
    {
        await OpenTransactions.WarnAsync(session, request.Topic, [request.Partition], cancellationToken);
        var last = await FindLastRecordsAsync(session, request, cancellationToken);
        var extent = await TopicExtent.FindAsync(session.Client, request.Topic, request.Partition, cancellationToken);
        var range = TailRange.Decide(request, extent, LinesDefault, last);
        if (!isPartitionGiven && extent.Partitions > 1)
        {
            session.Note(
                $"'{request.Topic}' has {extent.Partitions} partitions; showing partition 0. "
                + $"Select another with --partition, or read all with `consume {request.Topic} --from -10`.");
        }

        if (range.IsPastEnd)
        {
            session.Note($"offset {request.From} is past the end ({extent.End}) of '{request.Topic}'");
        }

        if (request.From < extent.Start.Value)
        {
            session.Warn($"offset {request.From} of '{request.Topic}' was deleted: starting at offset {extent.Start}");
        }

        if (range.Count == 0)
        {
            return ExitCode.Done;
        }

        var options = new ReadOptions { Partition = request.Partition, Follow = request.Follow };
        var shown = 0L;
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await using var entries =
            session.Client.ReadAsync(request.Topic, ReadFrom.Offset(range.First.Value), options, stop.Token).GetAsyncEnumerator(stop.Token);
        while (shown < range.Count && await NextAsync())
        {
            session.Results.Entry(entries.Current);
            shown++;
            if (!request.Follow && entries.Current.Offset + 1 >= extent.End.Value)
            {
                break;
            }
        }

        return ExitCode.Done;

        // Flush before every wait. The remaining offsets may hold only transaction markers, so no further record may arrive to trigger a
        // flush.
        async Task<bool> NextAsync()
        {
            var next = entries.MoveNextAsync().AsTask();
            try
            {
                await (next.IsCompleted
                    ? session.Output.FlushIfFullAsync(cancellationToken) : new(session.Output.FlushAsync(cancellationToken)));
            }
            catch (Exception)
            {
                // Cancel and await the pending MoveNextAsync, because an async enumerator cannot be disposed while one is running.
                await stop.CancelAsync();
                await ((Task)next).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                throw;
            }

            return await next;
        }
    }
}
