using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Replication.Producers;

/// <summary>An index of the producer batches in one local replica, updated on append. Thread-safe.</summary>
internal sealed class ReplicaProducers(TimeProvider time)
{
    /// <summary>After this many markers, the index is compacted without waiting for the periodic check.</summary>
    private const int MarkersPerCompaction = 512;

    private const int RemovedWorthARollover = 10_000;

    private readonly Lock _gate = new();
    private readonly ProducerTable _table = new() { IsPartial = true };
    private ProducerRetention _retention = ProducerRetention.Default;
    private int _markers;
    private int _removed;
    private bool _isScanned;

    /// <summary>True once the batches stored before startup have been indexed.</summary>
    public bool IsScanned => Volatile.Read(ref _isScanned);

    public int Count => _table.Count;

    /// <summary>True if a scan or a copy has added many finished producers since the last <see cref="RemoveIdle"/>.</summary>
    public bool NeedsCompaction => Volatile.Read(ref _markers) >= MarkersPerCompaction;

    /// <summary>True if so many producers have expired that the segment should roll over, because a restart would scan them all.</summary>
    public bool HasManyRemoved => Volatile.Read(ref _removed) >= RemovedWorthARollover;

    /// <summary>Indexes a batch that is stored or being stored. <paramref name="written"/> is its timestamp, if it may be old.</summary>
    public void Add(in ProducerBatch batch, Offset offset, EntryTimestamp? written = null)
    {
        lock (_gate)
        {
            // The producer's idle time counts from now, even for a batch that was stored before a restart. Expiring a producer late is
            // safe.
            TimeSpan now = ProducerClock.ElapsedOf(time);
            _table.Stored(batch, offset, now);
            if (batch.Marker is not null && written is { } at)
            {
                // Finished producers are the exception, because a segment can hold more than fit in memory. A node has set the marker's
                // timestamp. If its clock was wrong, the coordinator still rejects the late batches of a producer that expires early.
                double ageMs = Math.Clamp((double)time.GetUtcNow().ToUnixTimeMilliseconds() - at.UnixMilliseconds, 0, int.MaxValue);
                _table.SetFinishTime(batch.Stamp.Id, offset, now - TimeSpan.FromMilliseconds(ageMs));
                _markers++;
            }
        }
    }

    /// <summary>
    /// Frees what <see cref="ProducerTable.RemoveIdle"/> can, and returns the estimated heap use of the rest. Without
    /// <paramref name="retention"/>, the last one applies.
    /// </summary>
    public long RemoveIdle(Offset committed, ProducerRetention? retention = null)
    {
        lock (_gate)
        {
            (_retention, _markers) = (retention ?? _retention, 0);
            int before = _table.Count;
            _table.RemoveIdle(committed, ProducerClock.ElapsedOf(time), _retention);
            _removed += before - _table.Count;
            return _table.Bytes;
        }
    }

    /// <summary>Adds a table of the same replica.</summary>
    public void Merge(ProducerTable table)
    {
        lock (_gate)
        {
            _table.Merge(table);
        }
    }

    /// <summary>Adds the index of the batches that were stored before this node started. Nothing else may use that index.</summary>
    public void AddScanned(ReplicaProducers scanned, bool isComplete)
    {
        Merge(scanned._table);
        if (isComplete)
        {
            Volatile.Write(ref _isScanned, true);
        }
    }

    /// <summary>Whether more than <paramref name="count"/> expired producers remain, which only a rollover can free.</summary>
    public bool HasMoreExpiredThan(int count)
    {
        lock (_gate)
        {
            return _table.Count > count && _table.CountExpired(ProducerClock.ElapsedOf(time), _retention) > count;
        }
    }

    /// <summary>Merges the producer state below <paramref name="end"/> into <paramref name="table"/>.</summary>
    public void AddTo(ProducerTable table, Offset end)
    {
        ProducerTable here = new();
        lock (_gate)
        {
            here.Merge(_table);
        }

        here.Cut(end); // Indexed batches beyond the end offset were truncated or never stored.
        table.Merge(here);
    }
}
