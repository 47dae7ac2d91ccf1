using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Terminal;
using Walrus.Client;
using Walrus.Protocol;
using Walrus.Storage;

namespace Walrus.Cli.Inspect;

/// <summary>
/// Exports the committed records of a topic from the data directory of a stopped broker. Skips corrupt data and reports what is missing.
/// </summary>
internal sealed class StoreExporter(CommandSession session, string topic, string directory, bool includesUndecided)
{
    private readonly Dictionary<int, (Offset First, long Records)> _undecided = [];

    /// <summary>True if the export has gaps, because some offsets were missing from the data directory.</summary>
    public bool HasHoles { get; private set; }

    /// <summary>Whether to stop at a record that a line of text cannot hold.</summary>
    public bool RejectsLoss { get; init; }

    /// <summary>Writes and flushes the entries, and returns their count.</summary>
    public async Task<long> WriteAsync(ByteOutput output, CancellationToken cancellationToken)
    {
        var store = await OfflineOptions.RunAsync(
            () => StoreInspections.Inspect(new InspectionOptions { Directory = directory }, cancellationToken), cancellationToken);
        var parts = StoredPart.Find(store, topic);
        if (parts.Count == 0)
        {
            throw new CliException(
                ExitCode.Refused,
                $"the store in {directory} has no topic '{topic}': `walrus-cli inspect {directory}` lists its topics. "
                    + "A broker stores a topic as __seg.TOPIC_ID");
        }

        var results = session.ResultsFor(output);
        var written = 0L;
        using var batches = SelectBatches(() => StoredLog.Read(store, parts, cancellationToken)).GetEnumerator();
        while (await OfflineOptions.RunAsync(batches.MoveNext, cancellationToken))
        {
            foreach (var entry in batches.Current.Entries)
            {
                var data = DataOf(entry);
                if (RejectsLoss)
                {
                    TextExport.Check(topic, batches.Current.Partition, entry.Offset.Value, data);
                }

                results.Record(topic, batches.Current.Partition, entry.Offset.Value, data);
                written++;
                await output.FlushIfFullAsync(cancellationToken);
            }
        }

        await output.FlushAsync(cancellationToken);
        ReportUndecided();
        if (SingleNodeCheck.IsBroker(store) && parts[0].Segment > 0)
        {
            ReportExtent(StoredLog.StartsOf(parts));
        }

        return written;
    }

    private static EntryData DataOf(Entry entry) => EntryData.Of(
        new BatchRecord(entry.IsTombstone ? default(ReadOnlyMemory<byte>?) : entry.Value)
        {
            Key = entry.Key,
            Headers = [.. entry.Headers.Select(static header => KeyValuePair.Create(header.Name, header.Value))],
            Timestamp = entry.Timestamp,
        });

    private IEnumerable<StoredItem.Batch> SelectBatches(Func<IEnumerable<StoredItem>> readLog)
    {
        StoredTransactions? transactions = null;
        foreach (var item in readLog())
        {
            switch (item)
            {
                case StoredItem.Gap gap:
                    HasHoles = true;
                    session.Note($"missing: {gap.Offsets} of partition {gap.Partition}");
                    break;
                case StoredItem.Batch { Header.Kind: BatchKind.Plain } batch:
                    yield return batch;
                    break;
                case StoredItem.Batch { Header.Kind: BatchKind.Transactional } batch:
                    // Markers follow their records, so a topic with transactions is read twice.
                    transactions ??= new StoredTransactions(readLog());
                    var outcome = transactions.OutcomeOf(batch);
                    if (outcome == StoredOutcome.Undecided)
                    {
                        var (first, records) = _undecided.GetValueOrDefault(batch.Partition, (batch.Entries[0].Offset, 0));
                        _undecided[batch.Partition] = (first, records + batch.Entries.Count);
                    }

                    if (outcome == StoredOutcome.Committed || (outcome == StoredOutcome.Undecided && includesUndecided))
                    {
                        yield return batch;
                    }

                    break;
            }
        }
    }

    private void ReportUndecided()
    {
        foreach (var (partition, (first, records)) in _undecided)
        {
            session.Warn(
                $"partition {partition} has an open transaction, or one whose marker is missing, from offset {first}. "
                    + (includesUndecided
                        ? $"Records exported that may be aborted: {records}"
                        : $"Records left out: {records}. Export them with --include-undecided"));
        }
    }

    /// <summary>Only the cluster metadata has a topic's partition count and offset ranges, and the export must work without it.</summary>
    private void ReportExtent(Dictionary<int, Offset> starts)
    {
        foreach (var (partition, start) in starts.Where(static pair => pair.Value > Offset.Zero))
        {
            session.Warn(
                $"offsets below {start} of partition {partition} are not in this directory: "
                    + "they were deleted, or are in tiered storage or on other nodes");
        }

        session.Note($"partitions in this directory: {string.Join(", ", starts.Keys)}");
        session.Warn(
            "an offline export lacks the segments that are only in tiered storage or on other nodes, and includes deleted records "
                + "that are still on the disk, such as those that DeleteRecords removed from an open segment");
    }
}
