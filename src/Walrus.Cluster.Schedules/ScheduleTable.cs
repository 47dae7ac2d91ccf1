using Walrus.Storage;

namespace Walrus.Cluster.Schedules;

/// <summary>The time in Unix milliseconds, and the memory that a table may use for records.</summary>
internal readonly record struct ScheduleWindow(long Now, long CacheBytes);

/// <summary>
/// The pending records of one partition (docs/internals/decisions/0059-scheduled-delivery.md). It caches those that are due soon. For all
/// others it keeps only the earliest key of each block of the log, and has the block read again in time. No I/O; not thread-safe.
/// </summary>
internal sealed class ScheduleTable(
    ScheduleProgress stored, long delayMs, RecordFaults rejectedFaults = RecordFaults.None, int blockBytes = ScheduleTable.BlockBytes)
{
    /// <summary>The size of a block's records once they are decoded.</summary>
    public const int BlockBytes = 512 * 1024;

    /// <summary>How long before its earliest record is due a block is read.</summary>
    private const long ReloadLeadMs = 10_000;

    /// <summary>How far ahead records are cached. With enough memory, a block is therefore read at most once a minute.</summary>
    private const long CacheAheadMs = 60_000 + ReloadLeadMs;

    /// <summary>The size of new blocks doubles at each multiple of this count, so the count grows logarithmically.</summary>
    private const int BlocksPerSize = 4_096;
    private const int BlockOverheadBytes = 176;

    private readonly LinkedList<Block> _blocks = [];
    private readonly SortedSet<Block> _byUncached = new(Comparer<Block>.Create(static (a, b) => a.Uncached.CompareTo(b.Uncached)));
    private readonly SortedSet<Cached> _cache = new(Comparer<Cached>.Create(static (a, b) => a.Key.CompareTo(b.Key)));
    private ScheduleProgress _progress = stored;
    private (Block Block, Offset Next, DueKey Earliest)? _reload;
    private (long Bytes, DueKey Key) _largest;

    public long DelayMs => delayMs;

    public RecordFaults RejectedFaults => rejectedFaults;

    /// <summary>The offset at which the scan continues. All other properties describe the records below it.</summary>
    public Offset Position { get; private set; } = stored.Start;

    /// <summary>Includes <see cref="Rejected"/>.</summary>
    public long Pending { get; private set; }

    /// <summary>The pending records with one of <see cref="RejectedFaults"/>. They are only counted, and are in no block.</summary>
    public RejectedRecords Rejected { get; private set; }

    public long CachedBytes { get; private set; }

    public long IndexBytes => _blocks.Count * BlockOverheadBytes;

    /// <summary>The size of the largest record that is due soon, as far as it is known. A smaller window caches nothing.</summary>
    public long LargestBytes => _largest.Bytes;

    public bool IsReloading => _reload is not null;

    public ScheduleProgress Progress
    {
        get
        {
            Offset start = _blocks.First?.Value.From ?? Position;
            return _progress = _progress.RaiseTo(Rejected.Count > 0 ? Offset.Min(start, Rejected.First) : start);
        }
    }

    /// <summary>The earliest due time of all pending records, or null.</summary>
    public long? NextDue => Pending == 0 ? null : Math.Min(Earliest.Time, Rejected.Count > 0 ? Rejected.EarliestDue : long.MaxValue);

    /// <summary>The key of the first pending record that is not rejected, or <see cref="DueKey.None"/>.</summary>
    public DueKey Earliest => DueKey.Min(_cache.Min?.Key ?? DueKey.None, Uncached);

    /// <summary>Every pending record with a lower key is cached.</summary>
    private DueKey Uncached => DueKey.Min(_byUncached.Min?.Uncached ?? DueKey.None, _reload?.Earliest ?? DueKey.None);

    /// <summary>Adds the records from <see cref="Position"/> up to <paramref name="end"/>. Their values may be borrowed.</summary>
    public void Scan(IEnumerable<Entry> records, Offset end, ScheduleWindow window)
    {
        Evict(window);
        foreach (Entry record in records)
        {
            if (_progress.IsPending(record))
            {
                Add(record, window);
            }

            _blocks.Last?.Value.Bytes += record.HeapBytes();
        }

        Position = Offset.Max(Position, end);
    }

    /// <summary>Returns the offset from which <see cref="Reload"/> needs records now, or null.</summary>
    public Offset? BeginReload(ScheduleWindow window)
    {
        Evict(window);
        if (_reload is null && ReloadTime(window) <= window.Now && _byUncached.Min is { } block)
        {
            _reload = (block, block.From, block.Uncached);
            _byUncached.Remove(block);
            block.Uncached = DueKey.None;
        }

        return _reload?.Next;
    }

    /// <summary>Takes the records from the offset that <see cref="BeginReload"/> returned up to <paramref name="end"/>.</summary>
    public void Reload(IEnumerable<Entry> records, Offset end, ScheduleWindow window)
    {
        Evict(window);
        (Block block, _, DueKey earliest) = _reload!.Value;
        foreach (Entry record in records.TakeWhile(record => record.Offset < block.To).Where(_progress.IsPending))
        {
            if (RejectedFaultsOf(record) == RecordFaults.None)
            {
                Offer(block, record, window);
            }
        }

        _reload = end < block.To ? (block, end, earliest) : null;
        RemoveIfDelivered(block);
    }

    /// <summary>Returns the time at which there is a record to deliver or a block to read.</summary>
    public long NextTime(ScheduleWindow window) => _reload is null ? Math.Min(Earliest.Time, ReloadTime(window)) : window.Now;

    /// <summary>Returns the records that can be delivered now, in order.</summary>
    public IEnumerable<Entry> PeekDue(long now)
    {
        DueKey uncached = Uncached;
        return _cache.TakeWhile(one => one.Key.Time <= now && one.Key < uncached).Select(static one => one.Record);
    }

    /// <summary>Notes that the first records of <see cref="PeekDue"/> are delivered. No other call may come between the two.</summary>
    public void Complete(int count)
    {
        Cached[] delivered = [.. _cache.Take(count)];
        foreach (Cached one in delivered)
        {
            Remove(one);
            RemoveIfDelivered(one.Block);
        }

        Pending -= count;
        _progress = _progress.With(new ScheduleStep(Position, delivered[^1].Key, delayMs) { Excluded = Rejected.Faults }, Earliest);
    }

    /// <summary>Drops the latest records until the cache fits in <paramref name="window"/>.</summary>
    public void Evict(ScheduleWindow window)
    {
        while (CachedBytes > FillBytes(window) && _cache.Max is { } last && CachedBytes - last.Record.HeapBytes() >= FillBytes(window))
        {
            Remove(last);
            NoteUncached(last.Block, last.Key);
        }

        if (_cache.Count == 0 && _largest.Key < Earliest)
        {
            _largest = default;
        }
    }

    /// <summary>The cache takes another record while it is below this size, which leaves space for the largest.</summary>
    private long FillBytes(ScheduleWindow window) => window.CacheBytes - _largest.Bytes;

    /// <summary>A full cache is refilled only once it is half empty, because that can take a read of every block.</summary>
    /// <remarks>A reload can evict a record and cache it again. Its key then counts as uncached until the next reload.</remarks>
    private long ReloadTime(ScheduleWindow window) =>
        _byUncached.Min?.Uncached is { } key && (2 * CachedBytes < FillBytes(window) || key < _cache.Max?.Key || key == _cache.Max?.Key)
            ? key.Time - ReloadLeadMs
            : long.MaxValue;

    private RecordFaults RejectedFaultsOf(Entry record) => ScheduledRecords.FaultsOf(record) & rejectedFaults;

    private void Add(Entry record, ScheduleWindow window)
    {
        Pending++;
        if (RejectedFaultsOf(record) is not RecordFaults.None and var faults)
        {
            Rejected = Rejected.With(DueKey.Of(record, delayMs), faults);
            return;
        }

        if (_blocks.Last?.Value is not { } block || block.Bytes >= (long)blockBytes << (_blocks.Count / BlocksPerSize))
        {
            block = new Block(record.Offset);
            _blocks.AddLast(block.Node);
        }

        block.To = record.Offset.Next;
        Offer(block, record, window);
    }

    private void Offer(Block block, Entry record, ScheduleWindow window)
    {
        DueKey key = DueKey.Of(record, delayMs);
        if (_reload?.Block == block && block.CachedCount > 0 && _cache.Contains(new Cached(key, record, block)))
        {
            return;
        }

        if (key.Time > window.Now + CacheAheadMs)
        {
            NoteUncached(block, key);
            return;
        }

        long bytes = record.HeapBytes();
        if (bytes >= _largest.Bytes)
        {
            _largest = (bytes, key);
        }

        if (CachedBytes < FillBytes(window) || key < _cache.Max?.Key)
        {
            _cache.Add(new Cached(key, record with { Value = record.Value.ToArray() }, block));
            block.CachedCount++;
            CachedBytes += bytes;
        }
        else
        {
            NoteUncached(block, key);
        }

        Evict(window);
    }

    private void Remove(Cached cached)
    {
        _cache.Remove(cached);
        cached.Block.CachedCount--;
        CachedBytes -= cached.Record.HeapBytes();
    }

    private void NoteUncached(Block block, DueKey key)
    {
        if (key < block.Uncached)
        {
            _byUncached.Remove(block);
            block.Uncached = key;
            _byUncached.Add(block);
        }
    }

    private void RemoveIfDelivered(Block block)
    {
        if (block.CachedCount == 0 && block.Uncached == DueKey.None && _reload?.Block != block)
        {
            _blocks.Remove(block.Node);
        }
    }

    private sealed record Cached(DueKey Key, Entry Record, Block Block);

    /// <summary>A range of the log that has pending records.</summary>
    private sealed class Block(Offset from)
    {
        public LinkedListNode<Block> Node => field ??= new(this);

        public Offset From => from;

        public Offset To { get; set; }

        public long Bytes { get; set; }

        public int CachedCount { get; set; }

        /// <summary>Every pending record of the block with a lower key is cached.</summary>
        public DueKey Uncached { get; set; } = DueKey.None;
    }
}
