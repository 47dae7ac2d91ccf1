using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster.Queues;

/// <summary>
/// Scans the log for a queue that orders by key, and selects its first deliveries. One search runs at a time. The caller must not hold
/// the queue's lock.
/// </summary>
internal sealed class OrderedScanner(QueueContext queue, QueueLedger ledger, QueueCaches caches, QueueReader reader, QueueSignal signal)
{
    private const int ScanRecordsMin = 64;
    private const int ConfirmationsMax = 2;

    /// <summary>For each partition, the last compaction after which all blocking records were verified.</summary>
    private readonly Dictionary<PartitionNumber, CompactionState> _compactionsSeen = [];

    /// <summary>The addition of partitions whose older records are all finished, and the queue's version at that time.</summary>
    private (long AddedMs, int Version)? _settled;

    /// <summary>Scans all partitions and sets <see cref="QueueSearch.MovedKeys"/>, if a key may have records in several.</summary>
    public async Task ScanForMovedKeysAsync(QueueSearch search, TopicMetadata topic)
    {
        int version = ledger.Deliveries.Version;
        if (topic.Configuration.Extra.Growth is not { TimeMs: var added } growth || _settled == (added, version))
        {
            return;
        }

        EntryTimestamp cutoff = new(added + (long)MovedKeys.StaleProducerTime.TotalMilliseconds);
        bool isPastCutoff = EntryTimestamp.From(queue.Node.Time.GetUtcNow()) > cutoff;
        PartitionNumber[] partitions = [.. Enumerable.Range(0, topic.Partitions.Length).Select(static at => new PartitionNumber(at))];
        search.IsConfirming = true;
        _ = await ScanAllAsync(search, partitions);

        // A record's predecessor was stored before it, so the other partitions' ends must be read after the record.
        Offset[] ends = [];
        bool hasMore = true;
        for (int round = 0; hasMore && round < ConfirmationsMax; round++)
        {
            ends = Array.ConvertAll(partitions, NextOf);
            _ = await caches.Idle.TakeUnconfirmedAsync(Array.FindAll(partitions, IsAtEnd), queue.Owner.Over);
            hasMore = await ScanAllAsync(search, partitions);
        }

        search.Skipped.Clear();
        lock (queue.Gate)
        {
            search.MovedKeys = new MovedKeys(growth, cutoff);
            foreach ((PartitionNumber partition, Offset end) in partitions.Zip(ends))
            {
                search.MovedKeys.Add(partition, ledger.Deliveries.Of(partition).Order ?? new(), end, IsAtEnd(partition));
            }

            if (isPastCutoff && search.MovedKeys.HaveSettled)
            {
                _settled = (added, version);
            }
        }

        if (hasMore || _settled == (added, version))
        {
            signal.Wake();
        }
    }

    /// <summary>Scans up to the inherited deliveries, so that they can be delivered again.</summary>
    public async Task ScanInheritedAsync(QueueSearch search, PartitionNumber partition)
    {
        while (HasUnscanned(partition) && await ScanAsync(search, partition))
        {
            search.CompactBuffers();
        }
    }

    /// <summary>Selects records whose keys are free, and scans further only while the response needs more.</summary>
    public async Task FindReadyAsync(QueueSearch search, PartitionNumber partition)
    {
        // A cached record is not read again, so its truncation or deletion would otherwise go unnoticed.
        lock (queue.Gate)
        {
            _ = ledger.RewindIfTruncated(partition);
            ledger.ForgetDeleted(partition, ledger.Deliveries.Of(partition));
        }

        await ForgetCompactedRetriesAsync(search, partition);
        Offset from = Offset.Zero;
        while (search.Wants(search.Room) && !search.IsGone)
        {
            if (TakeCached(search, partition, ref from) is { } uncached)
            {
                Offset? next = await reader.ReadAsync(search, partition, uncached, ReadPurpose.Reread);
                if (next is null && search.Problem is not null)
                {
                    return;
                }
            }
            else if (!search.Wants(search.Room) || search.MovedKeys is not null || !await ScanAsync(search, partition))
            {
                return;
            }

            search.CompactBuffers();
        }
    }

    /// <summary>Scans each partition to its end or its limit. Returns true if there were new records.</summary>
    private async Task<bool> ScanAllAsync(QueueSearch search, PartitionNumber[] partitions)
    {
        bool hasScanned = false;
        foreach (PartitionNumber partition in partitions)
        {
            while (!search.IsGone && await ScanAsync(search, partition))
            {
                search.CompactBuffers();
                hasScanned = true;
            }
        }

        return hasScanned;
    }

    private Offset NextOf(PartitionNumber partition)
    {
        lock (queue.Gate)
        {
            return ledger.Deliveries.Of(partition).FreshFrom(Offset.Zero);
        }
    }

    private bool IsAtEnd(PartitionNumber partition) => caches.Idle.EndsAt(partition, NextOf(partition));

    private bool HasUnscanned(PartitionNumber partition)
    {
        lock (queue.Gate)
        {
            return ledger.Deliveries.Of(partition).HasUnscanned;
        }
    }

    /// <summary>Adds ready records to the response. Stops at one that is not cached, and returns its offset.</summary>
    private Offset? TakeCached(QueueSearch search, PartitionNumber partition, ref Offset from)
    {
        lock (queue.Gate)
        {
            KeyOrder? order = ledger.Deliveries.Of(partition).Order;
            while (search.Wants(search.Room) && order?.FindReady(from) is var (at, cached))
            {
                from = at.Next;
                if (search.MovedKeys?.MayDeliver(partition, order, at) == false)
                {
                    continue;
                }

                if (cached is null)
                {
                    return at;
                }

                search.Add(partition, cached);
            }

            return null;
        }
    }

    /// <summary>Scans some records. Returns false at the partition's end, at a limit, or if the read fails.</summary>
    private async ValueTask<bool> ScanAsync(QueueSearch search, PartitionNumber partition)
    {
        Offset at;
        lock (queue.Gate)
        {
            Deliveries part = ledger.Deliveries.Of(partition);
            at = part.FreshFrom(Offset.Zero);
            if (caches.Idle.EndsAt(partition, at))
            {
                search.Skipped.Add(partition);
                return false;
            }

            int wanted = Math.Max(search.Room - search.Found.Count, ScanRecordsMin);
            int recordsMax = Math.Min(wanted, ScanCapacity(search, part, at));
            if (recordsMax <= 0)
            {
                return false;
            }

            if (ScanCached(search, partition, recordsMax))
            {
                return true;
            }
        }

        Offset? next = await reader.ReadAsync(search, partition, at, ReadPurpose.Scan);
        caches.Entries.Prefetch(partition);
        return next is not null;
    }

    /// <summary>Scans records of the last read. Returns false if there are none. The caller must hold the lock.</summary>
    private bool ScanCached(QueueSearch search, PartitionNumber partition, int recordsMax)
    {
        Deliveries part = ledger.Deliveries.Of(partition);
        int scanned = 0;
        while (scanned < recordsMax)
        {
            Offset at = part.FreshFrom(Offset.Zero);
            if (!caches.Entries.TryTake(partition, at, search.Holds, out Entry? entry))
            {
                break;
            }

            if (!part.Scan(at, entry, ledger.Usage.MayCache(entry)))
            {
                break;
            }

            scanned++;
        }

        ledger.Account();
        return scanned > 0;
    }

    /// <summary>Inherited deliveries can fill the limits. The scan must still reach them, or none of them would ever finish.</summary>
    private int ScanCapacity(QueueSearch search, Deliveries part, Offset next)
    {
        int ofQueue = ledger.Deliveries.ScanCapacity(part, search.Began.Topics[queue.Key.Topic].Partitions.Length);
        int capacity = queue.Node.Groups.Fit(ofQueue, ledger.Usage.Tracked);
        if (capacity == 0 && ofQueue > 0)
        {
            search.HasMetNodeLimit = true;
        }

        bool mustAdvance = part.HasUnscanned && (part.IsTracked(next) || part.Order!.Count == 0);
        return mustAdvance ? Math.Max(1, capacity) : capacity;
    }

    /// <summary>A record in backoff is not read, so it would block its key after compaction has removed it.</summary>
    private async Task ForgetCompactedRetriesAsync(QueueSearch search, PartitionNumber partition)
    {
        CompactionState? compaction = search.Began.FindPartition(queue.IdOf(partition))?.Compaction;
        if (compaction?.Last is null || compaction == _compactionsSeen.GetValueOrDefault(partition))
        {
            return;
        }

        Offset[] blocking;
        lock (queue.Gate)
        {
            Deliveries part = ledger.Deliveries.Of(partition);
            blocking = [.. part.Failed.Delayed.Where(at => part.Order?.IsFirst(at) == true).Order()];
            caches.Rereads.Forget(partition);
        }

        foreach (Offset at in blocking)
        {
            _ = await reader.ReadAsync(search, partition, at, ReadPurpose.Verify);
            search.CompactBuffers();
            if (search.Problem is not null)
            {
                return;
            }
        }

        _compactionsSeen[partition] = compaction;
    }
}
