using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>The result of reading ahead in a partition to find transaction markers.</summary>
/// <param name="Status">
/// <see cref="PartitionReadStatus.Entries"/> on success. <see cref="PartitionReadStatus.Gone"/> if compaction, retention or truncation
/// has changed the log, so that the caller must read its batches again.
/// </param>
/// <param name="Reason">The error message, if unavailable.</param>
internal readonly record struct LookAheadResult(PartitionReadStatus Status, string? Reason = null);

/// <summary>
/// Determines whether transactional batches were committed or aborted, by reading ahead to their transaction markers. Readers at nearby
/// offsets share one <see cref="MarkerScan"/>, so a node scans each offset about once. Thread-safe.
/// </summary>
internal sealed class MarkerLookAhead(PartitionReader reader, IClusterView view, TimeProvider time)
{
    private const int FirstReadBytes = 64 * 1024;
    private const int ScansPerPartitionMax = 8;

    /// <summary>
    /// When <see cref="MarkerScan.Size"/> exceeds this value, the scan discards the transaction markers before its current reader's
    /// position.
    /// </summary>
    private const int TrimSize = 4_096;

    /// <summary>A scan is removed from the cache if its <see cref="MarkerScan.Size"/> still exceeds this value after trimming.</summary>
    private const int CachedSizeMax = 100_000;

    private static readonly TimeSpan IdleMax = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();

    /// <summary>Each partition's cached scans for transaction markers, least recently used first.</summary>
    private readonly Dictionary<PartitionId, List<SharedScan>> _scans = [];
    private long _sweptAt = time.GetTimestamp();
    private volatile bool _hasScans;

    /// <summary>
    /// Returns true if an earlier read stopped at the batch that contains <paramref name="from"/> because its transaction was open, and the
    /// transaction is still open. A waiting reader then need not read that batch again each time the high watermark advances.
    /// </summary>
    public ValueTask<bool> IsStillUndecidedAsync(PartitionId partition, Offset from, Offset? until, CancellationToken cancellationToken) =>
        _hasScans ? CheckAgainAsync(partition, from, until, cancellationToken) : default;

    /// <summary>
    /// Reads ahead to the transaction markers of the batches in <paramref name="open"/>, and adds each outcome to
    /// <paramref name="isCommitted"/>.
    /// </summary>
    /// <param name="partition">The partition.</param>
    /// <param name="read">The batches after which the search starts.</param>
    /// <param name="open">The first batch of each transaction without a marker in <paramref name="read"/>, in offset order.</param>
    /// <param name="until">A high watermark at which to stop, or null to read to the confirmed log end.</param>
    /// <param name="isCommitted">Receives, by producer, true for a committed transaction and false for an aborted one.</param>
    /// <param name="cancellationToken">Cancels the search.</param>
    public async ValueTask<LookAheadResult> ResolveAsync(
        PartitionId partition,
        PartitionRead read,
        IReadOnlyList<BatchSummary> open,
        Offset? until,
        Dictionary<ProducerId, bool> isCommitted,
        CancellationToken cancellationToken)
    {
        Offset end = RecordBatches.NextOf(read.Batches.Span);
        SharedScan shared = Find(partition, scan => scan.From <= end && end <= scan.To) ?? Add(partition, new MarkerScan(end, read.Newest));
        LookAheadResult result = await UseAsync(partition, shared, async scan =>
        {
            if (scan.From > end)
            {
                return new LookAheadResult(PartitionReadStatus.Gone); // Another reader trimmed the shared scan past this read's end.
            }

            if (scan.Size > TrimSize)
            {
                scan.TrimTo(end);
            }

            int next = 0;
            Offset rebuiltAt = view.State.FindPartition(partition)?.RebuiltAt ?? Offset.Zero;
            LookAheadResult extended = await ExtendAsync(partition, scan, until, IsResolved, cancellationToken);
            scan.Undecided = next < open.Count && extended.Status == PartitionReadStatus.Entries ? open[next] : scan.Undecided;
            return extended;

            bool IsResolved()
            {
                // In a cluster rebuilt from a lost cluster's object store, a transaction that was open at the end of the restored records
                // never gets a marker. It counts as aborted.
                bool? withoutMarker = end <= rebuiltAt && scan.To >= rebuiltAt ? false : null;
                for (; next < open.Count && (scan.IsCommitted(open[next].Producer!.Value.Id, end) ?? withoutMarker) is { } outcome; next++)
                {
                    isCommitted[open[next].Producer!.Value.Id] = outcome;
                }

                return next == open.Count;
            }
        });
        return IsTruncated(partition, end, read.Newest) ? new LookAheadResult(PartitionReadStatus.Gone) : result;
    }

    private async ValueTask<bool> CheckAgainAsync(PartitionId partition, Offset from, Offset? until, CancellationToken cancellationToken)
    {
        if (Find(partition, scan => scan.StopsAt(from)) is not { } shared)
        {
            return false;
        }

        bool isUndecided = false;
        LookAheadResult result = await UseAsync(partition, shared, async scan =>
        {
            LookAheadResult extended = await ExtendAsync(partition, scan, until, () => !scan.Summary.StopsAt(from), cancellationToken);
            isUndecided = scan.Summary.StopsAt(from);
            return extended;
        });
        return isUndecided && result.Status == PartitionReadStatus.Entries && view.State.FindPartition(partition)?.Start <= from;
    }

    private async ValueTask<LookAheadResult> ExtendAsync(
        PartitionId partition, MarkerScan scan, Offset? until, Func<bool> isDone, CancellationToken cancellationToken)
    {
        for (int bytes = FirstReadBytes; !IsTruncated(partition, scan.To, scan.Newest);)
        {
            if (isDone() || scan.To >= until)
            {
                return new LookAheadResult(PartitionReadStatus.Entries);
            }

            if (bytes == PortableSegment.PieceBytesMax)
            {
                await Task.Yield(); // Local reads complete synchronously, and a long scan must not hold its thread.
            }

            PartitionRead read = await reader.ReadBatchesAsync(partition, scan.To, bytes, areStored: true, cancellationToken);
            try
            {
                if (read.Status != PartitionReadStatus.Entries || read.IsCompacted)
                {
                    return read.Status switch
                    {
                        PartitionReadStatus.AtEnd => new LookAheadResult(PartitionReadStatus.Entries),
                        PartitionReadStatus.Unavailable => new LookAheadResult(read.Status, read.Reason),
                        _ => new LookAheadResult(PartitionReadStatus.Gone),
                    };
                }

                if (IsTruncated(partition, scan.To, scan.Newest))
                {
                    break;
                }

                scan.Add(read.Batches.Span, read.Newest);
                bytes = Math.Min(2 * bytes, PortableSegment.PieceBytesMax);
            }
            finally
            {
                read.Buffer?.Release();
            }
        }

        return new LookAheadResult(PartitionReadStatus.Gone);
    }

    private bool IsTruncated(PartitionId partition, Offset end, SegmentNumber newest) =>
        view.State.FindPartition(partition) is not { } metadata || metadata.FindTruncation(end, newest) is not null;

    /// <summary>Gives <paramref name="work"/> exclusive access to a scan.</summary>
    private Task<LookAheadResult> UseAsync(PartitionId partition, SharedScan shared, Func<MarkerScan, Task<LookAheadResult>> work) =>
        shared.Turn.RunAsync(async () =>
        {
            LookAheadResult result = await work(shared.Scan);
            lock (_gate)
            {
                shared.Published = shared.Scan.Summary;
                if (result.Status == PartitionReadStatus.Gone || shared.Scan.Size > CachedSizeMax)
                {
                    _ = _scans.GetValueOrDefault(partition)?.Remove(shared);
                }
            }

            return result;
        });

    private SharedScan? Find(PartitionId partition, Func<ScanSummary, bool> matches)
    {
        lock (_gate)
        {
            Sweep();
            if (!_scans.TryGetValue(partition, out List<SharedScan>? scans) || scans.FindLast(it => matches(it.Published)) is not { } found)
            {
                return null;
            }

            _ = scans.Remove(found);
            scans.Add(found);
            found.UsedAt = time.GetTimestamp();
            return found;
        }
    }

    private SharedScan Add(PartitionId partition, MarkerScan scan)
    {
        SharedScan shared = new(scan) { Published = scan.Summary, UsedAt = time.GetTimestamp() };
        lock (_gate)
        {
            List<SharedScan> scans = _scans.GetValueOrDefault(partition) ?? (_scans[partition] = []);
            scans.RemoveRange(0, scans.Count < ScansPerPartitionMax ? 0 : 1);
            scans.Add(shared);
            _hasScans = true;
        }

        return shared;
    }

    private void Sweep()
    {
        if (time.GetElapsedTime(_sweptAt) < IdleMax)
        {
            return;
        }

        _sweptAt = time.GetTimestamp();
        foreach ((PartitionId partition, List<SharedScan> scans) in _scans)
        {
            _ = scans.RemoveAll(scan => time.GetElapsedTime(scan.UsedAt) >= IdleMax);
            if (scans.Count == 0)
            {
                _ = _scans.Remove(partition);
            }
        }

        _hasScans = _scans.Count > 0;
    }

    private sealed class SharedScan(MarkerScan scan)
    {
        public MarkerScan Scan => scan;

        public AsyncFifoLock Turn { get; } = new();

        /// <summary>
        /// The scan's offset range and pending batch as of its last use. Cache lookups use this copy, because another reader may be
        /// changing the scan itself.
        /// </summary>
        public ScanSummary Published { get; set; }

        public long UsedAt { get; set; }
    }
}
