using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>Brings what TAKE and RECEIVE leave out of the entries that they hand out: keys, headers and times.</summary>
internal static class WholeEntries
{
    private const int OverheadBytesExpected = 512; // Key, headers, and what a batch has beside its entries.

    /// <summary>
    /// The same entries, in the same order; null for those that were removed since, by retention or with their topic. A broker that gives text only has nothing
    /// to add to them.
    /// </summary>
    /// <exception cref="WalrusException">See the client's remarks; asking again does no harm.</exception>
    public static async Task<EntryData?[]> ReadAsync(IReadRequests client, TopicName topic, IReadOnlyList<DeliveredEntry> entries, CancellationToken cancellationToken)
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

    private static async Task<EntryData?[]> FindAsync(IReadRequests client, TopicName topic, IReadOnlyList<DeliveredEntry> entries, CancellationToken cancellationToken)
    {
        EntryData?[] whole = new EntryData?[entries.Count];
        int[] order = [.. Enumerable.Range(0, entries.Count).OrderBy(index => entries[index].Partition).ThenBy(index => entries[index].Offset)];
        int next = 0;
        while (next < order.Length)
        {
            DeliveredEntry first = entries[order[next]];
            foreach (BatchRecord record in await ReadAsync(client, topic, first, BytesOf(entries, order, next), cancellationToken).ConfigureAwait(false))
            {
                while (next < order.Length && entries[order[next]] is var entry && entry.Partition == first.Partition && entry.Offset <= record.Offset.Value)
                {
                    // A topic that was deleted and made again has other entries at these offsets.
                    bool isSame = entry.Offset == record.Offset.Value && entry.Payload.Span.SequenceEqual(record.Value.GetValueOrDefault().Span);
                    whole[order[next++]] = isSame ? EntryData.Of(record) : null;
                }
            }

            next += next < order.Length && entries[order[next]] == first ? 1 : 0; // It is gone.
        }

        return whole;
    }

    private static async Task<IReadOnlyList<BatchRecord>> ReadAsync(IReadRequests client, TopicName topic, DeliveredEntry first, int bytes, CancellationToken cancellationToken)
    {
        try
        {
            return (await client.ReadBlockAsync(topic, TopicId.None, new SegmentNumber(0), first.Offset, first.Partition, bytes, cancellationToken).ConfigureAwait(false))?.Records ?? [];
        }
        catch (ServerErrorException refused) when (refused.Code == ServerErrorCode.UnknownSegment)
        {
            return [];
        }
    }

    /// <summary>As many bytes as the entries of one partition that follow one another may take.</summary>
    private static int BytesOf(IReadOnlyList<DeliveredEntry> entries, int[] order, int from)
    {
        long bytes = 0;
        for (int index = from; index < order.Length && entries[order[index]].Partition == entries[order[from]].Partition && entries[order[index]].Offset - entries[order[from]].Offset == index - from; index++)
        {
            bytes += entries[order[index]].Payload.Length + OverheadBytesExpected;
        }

        return (int)Math.Min(bytes, Limits.ClientReadBlockBytesMax);
    }
}
