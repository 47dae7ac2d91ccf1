using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>Loads the keys, headers and timestamps that TAKE and RECEIVE responses omit below format level 3.</summary>
internal static class FullEntryLoader
{
    private const int OverheadBytesExpected = 512; // Estimated size of an entry's key, headers and batch header.

    /// <summary>Returns the full entries in the same order, with null for each entry that has since been deleted. Safe to retry.</summary>
    public static async Task<EntryData?[]> ReadAsync(
        IReadRequests client, TopicName topic, IReadOnlyList<DeliveredEntry> entries, CancellationToken cancellationToken)
    {
        try
        {
            return await FindAsync(client, topic, entries, cancellationToken).ConfigureAwait(false);
        }
        catch (BrokerTooOldException)
        {
            return [.. entries.Select(static entry => new EntryData(entry.Payload))];
        }
    }

    private static async Task<EntryData?[]> FindAsync(
        IReadRequests client, TopicName topic, IReadOnlyList<DeliveredEntry> entries, CancellationToken cancellationToken)
    {
        EntryData?[] whole = new EntryData?[entries.Count];
        int[] order =
            [.. Enumerable.Range(0, entries.Count).OrderBy(index => entries[index].Partition).ThenBy(index => entries[index].Offset)];
        int next = 0;
        while (next < order.Length)
        {
            DeliveredEntry first = entries[order[next]];
            foreach (BatchRecord record in await ReadAsync(client, topic, first, BytesOf(entries, order, next), cancellationToken)
                .ConfigureAwait(false))
            {
                while (next < order.Length
                    && entries[order[next]] is var entry
                    && entry.Partition == first.Partition
                    && entry.Offset <= record.Offset.Value)
                {
                    // Compare the value too: if the topic was recreated, the same offset holds a different entry.
                    bool isSame =
                        entry.Offset == record.Offset.Value && entry.Payload.Span.SequenceEqual(record.Value.GetValueOrDefault().Span);
                    whole[order[next++]] = isSame ? EntryData.Of(record) : null;
                }
            }

            // If the read did not return the first entry, that entry was deleted. Skip it, so that the loop advances.
            next += next < order.Length && entries[order[next]] == first ? 1 : 0;
        }

        return whole;
    }

    private static async Task<IReadOnlyList<BatchRecord>> ReadAsync(
        IReadRequests client, TopicName topic, DeliveredEntry first, int bytes, CancellationToken cancellationToken)
    {
        try
        {
            BlockRequest request = new(topic, TopicId.None, first.Partition, new SegmentNumber(0), first.Offset, bytes);
            return (await client.ReadBlockAsync(request, cancellationToken).ConfigureAwait(false))?.Records ?? [];
        }
        catch (ServerErrorException rejected) when (rejected.Code == ServerErrorCode.UnknownSegment)
        {
            return [];
        }
    }

    /// <summary>
    /// Estimates the bytes to request for the entries that start at <paramref name="from"/> and have consecutive offsets.
    /// </summary>
    private static int BytesOf(IReadOnlyList<DeliveredEntry> entries, int[] order, int from)
    {
        long bytes = 0;
        for (int index = from;
            index < order.Length
                && entries[order[index]].Partition == entries[order[from]].Partition
                && entries[order[index]].Offset - entries[order[from]].Offset == index - from;
            index++)
        {
            bytes += entries[order[index]].Payload.Length + OverheadBytesExpected;
        }

        return (int)Math.Min(bytes, BlockReader.ReadBlockBytesMax);
    }
}
