using Walrus.Storage;

namespace Walrus.Cluster;

/// <content>Scans the log for a queue that orders by key, and selects its first deliveries.</content>
internal sealed partial class ActiveQueue
{
    private const long CachedBytesMax = 8 * 1024 * 1024;

    /// <summary>Scans up to the inherited deliveries, so that they can be delivered again.</summary>
    private async Task ScanInheritedAsync(QueueSearch search, PartitionNumber partition)
    {
        while (HasUnscanned() && await ScanAsync(search, partition))
        {
            search.CompactBuffers();
        }

        bool HasUnscanned()
        {
            lock (_gate)
            {
                return _deliveries.Of(partition).HasUnscanned;
            }
        }
    }

    /// <summary>Selects records whose keys are free, and scans further only while the response needs more.</summary>
    private async Task FindReadyAsync(QueueSearch search, PartitionNumber partition)
    {
        // A cached record is not read again, so its truncation or deletion would otherwise go unnoticed.
        _ = RewindIfTruncated(partition);
        lock (_gate)
        {
            ForgetDeleted(partition, _deliveries.Of(partition));
        }

        await ForgetCompactedRetriesAsync(search, partition);
        for (Offset from = Offset.Zero; search.Wants(search.Room) && !search.IsGone; search.CompactBuffers())
        {
            if (TakeCached(search, partition, ref from) is { } uncached)
            {
                if (await LookAsync(search, partition, uncached, ReadPurpose.Reread) is null && search.Problem is not null)
                {
                    return;
                }
            }
            else if (!search.Wants(search.Room) || !await ScanAsync(search, partition))
            {
                return;
            }
        }
    }

    /// <summary>Adds ready records to the response. Stops at one that is not cached, and returns its offset.</summary>
    private Offset? TakeCached(QueueSearch search, PartitionNumber partition, ref Offset from)
    {
        lock (_gate)
        {
            while (search.Wants(search.Room) && _deliveries.Of(partition).Order?.FindReady(from) is var (at, cached))
            {
                from = at.Next;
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
        const int RecordsMin = 64;
        Offset at;
        lock (_gate)
        {
            Deliveries part = _deliveries.Of(partition);
            at = part.FreshFrom(Offset.Zero);
            if (_idle.EndsAt(partition, at))
            {
                search.Skipped.Add(partition);
                return false;
            }

            int wanted = Math.Min(Math.Max(search.Room - search.Found.Count, RecordsMin), ScanCapacity(search, part, at));
            if (wanted <= 0 || ScanCached(search, partition, wanted))
            {
                return wanted > 0;
            }
        }

        bool hasAdvanced = await LookAsync(search, partition, at, ReadPurpose.Scan) is not null;
        _entries.Prefetch(partition);
        return hasAdvanced;
    }

    /// <summary>Scans records of the last read. Returns false if there are none. The caller must hold the lock.</summary>
    private bool ScanCached(QueueSearch search, PartitionNumber partition, int recordsMax)
    {
        (Deliveries part, int scanned) = (_deliveries.Of(partition), 0);
        while (scanned < recordsMax && part.FreshFrom(Offset.Zero) is var at
            && _entries.TryTake(partition, at, search.Holds, out Entry? entry) && part.Scan(at, entry, MayCache(entry)))
        {
            scanned++;
        }

        Account();
        return scanned > 0;
    }

    /// <summary>Inherited deliveries can fill the limits. The scan must still reach them, or none of them would ever finish.</summary>
    private int ScanCapacity(QueueSearch search, Deliveries part, Offset next)
    {
        int ofQueue = _deliveries.ScanCapacity(part, search.Began.Topics[_key.Topic].Partitions.Length);
        int capacity = _owner.Context.Groups.Fit(ofQueue, _counted);
        _isIncomplete |= capacity < ofQueue && capacity == 0;
        return part.HasUnscanned && (part.IsTracked(next) || part.Order!.Count == 0) ? Math.Max(1, capacity) : capacity;
    }

    private bool MayCache(Entry record) =>
        _cachedBytes + record.Value.Length < CachedBytesMax && _owner.Context.Budget.Bytes < Limits.CursorReadAheadBytesMax / 2;

    /// <summary>Returns null unless records wait for their key.</summary>
    private WaitingRecords? DescribeWaiting(Deliveries part) => part.Order is not { Waiting: > 0 } order ? null : new(
        order.Waiting,
        IsAtLimit: _deliveries.ScanCapacity(part, _owner.Context.View.State.FindTopic(_key.Topic)?.Partitions.Length ?? 1) <= 0,
        [
            .. order.Blocking.OrderByDescending(static key => key.Waiting).ThenBy(static key => key.At).Take(WaitingRecords.KeysMax)
                .Select(key => new BlockedKey(key.At, part.Locks.Find(key.At)?.Count ?? part.Failed.Find(key.At)?.Count ?? 0, key.Waiting)),
        ]);
}
