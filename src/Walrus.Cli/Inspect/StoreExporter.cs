using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Terminal;
using Walrus.Client;
using Walrus.Protocol;
using Walrus.Storage;

namespace Walrus.Cli.Inspect;

/// <summary>Exports a topic from the data directory of a stopped broker. Skips corrupt data and reports the missing offsets.</summary>
internal sealed class StoreExporter(CommandSession session, string topic, string directory)
{
    private readonly Dictionary<int, Offset> _next = [];

    /// <summary>True if the export has gaps, because some offsets were missing from the data directory.</summary>
    public bool HasHoles { get; private set; }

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
                $"the store in {directory} has no topic '{topic}': `walrus-cli inspect {directory}` lists its topics");
        }

        foreach (var part in parts.OrderBy(static part => part.Start))
        {
            _ = _next.TryAdd(part.Partition, part.Start);
        }

        var byPlace = parts.ToDictionary(part => (part.Topic, part.Within));
        var results = session.ResultsFor(output);
        var written = 0L;
        using var found =
            StoreInspections.Entries(directory, [.. parts.Select(part => part.Topic).Distinct()], cancellationToken).GetEnumerator();
        while (await OfflineOptions.RunAsync(found.MoveNext, cancellationToken))
        {
            var part = byPlace[(found.Current.Topic, found.Current.Partition)];
            foreach (var entry in found.Current.Entries)
            {
                if (entry.Offset >= _next[part.Partition] && (part.Next is not { } limit || entry.Offset < limit))
                {
                    // In an intact store, a gap inside a segment results from compaction, so it is not reported as missing data.
                    NoteHole(part.Partition, store.IsIntact && entry.Offset < part.End ? part.Start : entry.Offset);
                    results.Record(topic, part.Partition, entry.Offset.Value, DataOf(entry));
                    _next[part.Partition] = entry.Offset.Next;
                    written++;
                    await output.FlushIfFullAsync(cancellationToken);
                }
            }
        }

        await output.FlushAsync(cancellationToken);
        foreach (var part in parts)
        {
            NoteHole(part.Partition, part.Next is { } next && next < part.End ? next : part.End);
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

    private void NoteHole(int partition, Offset to)
    {
        var from = _next[partition];
        if (from < to)
        {
            HasHoles = true;
            session.Note($"missing: {new OffsetRange(from, to)} of partition {partition}");
            _next[partition] = to;
        }
    }
}
