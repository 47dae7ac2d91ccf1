using Walrus.Storage;

namespace Walrus.Cluster.Queues;

/// <summary>Why a queue reads a record.</summary>
internal enum ReadPurpose
{
    /// <summary>Delivers the first record at or after the offset.</summary>
    Deliver,

    /// <summary>Delivers the record at exactly the offset, which the queue has read before.</summary>
    Reread,

    /// <summary>Only notes the key of the first record at or after the offset.</summary>
    Scan,

    /// <summary>Only checks that the record at the offset still exists.</summary>
    Verify,
}

/// <summary>
/// Reads records for a search, and applies what each read reveals to the queue's state: truncation, deleted offsets and the partition's
/// end. The caller must not hold the queue's lock.
/// </summary>
internal sealed class QueueReader(QueueContext queue, QueueLedger ledger, QueueCaches caches, QueueSignal signal)
{
    /// <summary>
    /// Reads one record, skipping trimmed and compacted offsets. Returns the offset at which to continue, or null if the partition has
    /// nothing more to deliver now.
    /// </summary>
    public async Task<Offset?> ReadAsync(QueueSearch search, PartitionNumber partition, Offset at, ReadPurpose purpose)
    {
        bool isBehindScan = purpose is ReadPurpose.Reread or ReadPurpose.Verify && ledger.Deliveries.OrdersByKey;
        QueueEntries cache = isBehindScan ? caches.Rereads : caches.Entries;
        FoundEntry found = await cache.FindAsync(partition, at, search.Holds, queue.Owner.Over);
        bool isRewound;
        lock (queue.Gate)
        {
            isRewound = ledger.RewindIfTruncated(partition);
        }

        if (isRewound)
        {
            signal.Wake(); // The partition must be read again from the new position.
            return null;
        }

        if (purpose is ReadPurpose.Deliver or ReadPurpose.Scan && found.Entry is not null && !search.IsConfirming)
        {
            caches.Idle.AddIfAtEnd(partition, found.Entry.Offset.Next);
        }

        lock (queue.Gate)
        {
            if (found.Status == PartitionReadStatus.Entries)
            {
                return ApplyRecord(search, partition, at, found.Entry!, purpose);
            }

            return ApplyMiss(search, partition, at, found);
        }
    }

    private Offset? ApplyRecord(QueueSearch search, PartitionNumber partition, Offset at, Entry entry, ReadPurpose purpose)
    {
        Deliveries part = ledger.Deliveries.Of(partition);
        if (purpose == ReadPurpose.Scan)
        {
            bool hasAdvanced = part.Scan(at, entry, ledger.Usage.MayCache(entry));
            ledger.Account();
            return hasAdvanced ? entry.Offset.Next : null;
        }

        // A redelivery must be the record at exactly this offset. If compaction removed it, the read returns a later record, which is not
        // delivered here but by the search for new records.
        bool isWanted = purpose == ReadPurpose.Deliver || (purpose == ReadPurpose.Reread && entry.Offset == at);
        bool isAvailable = part.Reach(at, entry.Offset);
        if (isAvailable && isWanted)
        {
            search.Add(partition, entry);
        }

        return entry.Offset.Next;
    }

    private Offset? ApplyMiss(QueueSearch search, PartitionNumber partition, Offset at, FoundEntry found)
    {
        switch (found.Status)
        {
            case PartitionReadStatus.OutOfRange when found.Start > at:
                ledger.Deliveries.Of(partition).TrimTo(found.Start);
                ledger.Account();
                return at.Next;
            case PartitionReadStatus.AtEnd:
                Offset end = Offset.Max(at, found.Next);
                _ = ledger.Deliveries.Of(partition).Reach(at, end);
                caches.Idle.Add(partition, end);
                return null;
            case PartitionReadStatus.Gone when queue.FindTopic() is null:
                search.IsGone = true;
                return null;
            default:
                search.Problem = found.Reason ?? $"partition {partition} could not be read at offset {at}";
                return null;
        }
    }
}
