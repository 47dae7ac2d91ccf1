using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Schemas;
using Walrus.Cli.Terminal;
using Walrus.Cli.Topics;
using Walrus.Client;

namespace Walrus.Cli.Export;

/// <summary>
/// Writes every entry that a topic held when the export began, partition after partition, oldest first. Entries that arrive meanwhile are
/// left out, so that an export of a busy topic ends.
/// </summary>
internal sealed class Exporter(CommandSession session, string topic, RecordDecoder? decoder = null)
{
    /// <summary>Whether to stop at a record that a line of text cannot hold.</summary>
    public bool RejectsLoss { get; init; }

    /// <summary>Writes and flushes the entries, and returns their count.</summary>
    public async Task<long> WriteAsync(ByteOutput output, CancellationToken cancellationToken)
    {
        var state = await session.Client.StateAsync(topic, cancellationToken);
        var partitions = Math.Max(1, state.Partitions.Count);
        var extents = new TopicExtent[partitions];
        for (var partition = 0; partition < partitions; partition++)
        {
            // Use the same STATE response for all partitions. With a thousand partitions, each response is nearly a megabyte.
            extents[partition] = partition < state.Partitions.Count && state.Partitions[partition].ReadableEnd is { } end
                ? new TopicExtent(new Offset(state.Partitions[partition].StartOffset), new Offset(end))
                : await TopicExtent.FindAsync(session.Client, topic, partition, cancellationToken);
        }

        var entries = 0L;
        for (var partition = 0; partition < partitions; partition++)
        {
            entries += await WritePartitionAsync(output, partition, extents[partition], cancellationToken);
        }

        await output.FlushAsync(cancellationToken);
        OpenTransactions.Warn(session, topic, state, partitions: null);
        return entries;
    }

    private async Task<long> WritePartitionAsync(ByteOutput output, int partition, TopicExtent extent, CancellationToken cancellationToken)
    {
        var results = session.ResultsFor(output);
        var written = 0L;
        if (extent.Count == 0)
        {
            return written;
        }

        var options = new ReadOptions { Partition = partition };
        await foreach (var entry in session.Client.ReadAsync(topic, ReadFrom.Offset(extent.Start.Value), options, cancellationToken))
        {
            if (entry.Offset >= extent.End.Value)
            {
                return written; // Compaction removed the last records of the range during the export.
            }

            var decoded = decoder is null ? null : await decoder.DecodeAsync(entry.Data, cancellationToken);
            if (RejectsLoss)
            {
                TextExport.Check(topic, partition, entry.Offset, decoded ?? entry.Data);
            }

            results.Entry(decoded is null ? entry : entry with { Payload = decoded.Value.GetValueOrDefault(), Data = decoded });
            await output.FlushIfFullAsync(cancellationToken);
            written++;
            if (entry.Offset + 1 >= extent.End.Value)
            {
                return written;
            }
        }

        // The read ended before the expected end offset. That is normal if the remaining offsets hold only transaction markers.
        var state = await session.Client.StateAsync(topic, cancellationToken);
        return state.Partitions.ElementAtOrDefault(partition)?.ReadableEnd >= extent.End.Value ? written : throw new CliException(
            ExitCode.Refused,
            $"partition {partition} of topic '{topic}' ended after {written} of {extent.Count} records: records were removed during the "
                + $"export; export again");
    }
}
