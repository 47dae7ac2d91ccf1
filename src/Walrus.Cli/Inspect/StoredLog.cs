using Walrus.Storage;

namespace Walrus.Cli.Inspect;

/// <summary>A step through a partition in a data directory.</summary>
internal closed record StoredItem(int Partition)
{
    /// <summary>A batch, with those of its entries that belong to the log. There is at least one.</summary>
    public sealed record Batch(int Partition, BatchSummary Header, IReadOnlyList<Entry> Entries) : StoredItem(Partition);

    /// <summary>Offsets that the directory lacks.</summary>
    public sealed record Gap(int Partition, OffsetRange Offsets) : StoredItem(Partition);
}

/// <summary>Joins the stored segments of a topic into one log per partition.</summary>
internal static class StoredLog
{
    /// <summary>Returns the batches and gaps of each partition in offset order. Blocks on file I/O.</summary>
    public static IEnumerable<StoredItem> Read(StoreInspection store, IReadOnlyList<StoredPart> parts, CancellationToken cancellationToken)
    {
        var next = StartsOf(parts);
        var byPlace = parts.ToDictionary(static part => (part.Topic, part.Within));
        TopicName[] topics = [.. parts.Select(static part => part.Topic).Distinct()];
        foreach (var found in StoreInspections.Entries(store.Directory, topics, cancellationToken))
        {
            var part = byPlace[(found.Topic, found.Partition)];
            var from = next[part.Partition];
            Entry[] entries = [.. found.Entries.Where(entry => entry.Offset >= from && (part.Next is null || entry.Offset < part.Next))];
            if (entries is not [var first, ..])
            {
                continue;
            }

            // In an intact store, a gap inside a segment results from compaction, so it is not reported as missing data.
            var present = store.IsIntact && first.Offset < part.End ? part.Start : first.Offset;
            if (from < present)
            {
                yield return new StoredItem.Gap(part.Partition, new OffsetRange(from, present));
            }

            yield return new StoredItem.Batch(part.Partition, found.Batch, entries);
            next[part.Partition] = entries[^1].Offset.Next;
        }

        foreach (var part in parts)
        {
            var end = Offset.Min(part.Next ?? part.End, part.End);
            if (next[part.Partition] < end)
            {
                yield return new StoredItem.Gap(part.Partition, new OffsetRange(next[part.Partition], end));
                next[part.Partition] = end;
            }
        }
    }

    /// <summary>Returns the first stored offset of each partition.</summary>
    public static Dictionary<int, Offset> StartsOf(IReadOnlyList<StoredPart> parts) => parts.GroupBy(static part => part.Partition)
        .ToDictionary(static same => same.Key, static same => same.Min(static part => part.Start));
}
