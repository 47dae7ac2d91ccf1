using Walrus.Storage;

namespace Walrus.Cluster.Queues;

/// <summary>
/// One queue's share of the counters that enforce the node-wide limits. It adds only differences to them, so reporting zero returns the
/// whole share. Not thread-safe.
/// </summary>
internal sealed class QueueUsage(CursorCoordinator owner)
{
    private const long CachedBytesMax = 8 * 1024 * 1024;

    private long _cachedBytes;

    /// <summary>The number of unfinished records, as last reported.</summary>
    public int Tracked { get; private set; }

    public void Report(int tracked, long cachedBytes)
    {
        owner.Context.Groups.Add(tracked - Tracked);
        Tracked = tracked;
        if (cachedBytes != _cachedBytes)
        {
            owner.ReadAhead.Add(cachedBytes - _cachedBytes);
            _cachedBytes = cachedBytes;
        }
    }

    /// <summary>True if an ordered queue may keep the scanned record in memory until its key is free.</summary>
    public bool MayCache(Entry record) =>
        _cachedBytes + record.Value.Length < CachedBytesMax && owner.Context.Budget.Bytes < ReadAheadShare.CursorReadAheadBytesMax / 2;
}
