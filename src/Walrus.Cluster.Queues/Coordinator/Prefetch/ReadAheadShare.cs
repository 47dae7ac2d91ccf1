namespace Walrus.Cluster.Queues;

/// <summary>
/// The part of the node's read-ahead memory that one coordinator uses. Disposal releases all of it, including the bytes still held by idle
/// cursors.
/// </summary>
internal sealed class ReadAheadShare(ReadAheadBudget node) : IDisposable
{
    /// <summary>Maximum prefetched bytes per node. Above it, cursors read one entry at a time.</summary>
    public const long CursorReadAheadBytesMax = 64L * 1024 * 1024;

    private readonly Lock _gate = new();
    private long _bytes;
    private bool _isOver;

    /// <summary>Adjusts the usage by a signed amount. Ignored after disposal.</summary>
    public void Add(long bytes)
    {
        lock (_gate)
        {
            if (!_isOver)
            {
                _bytes += bytes;
                node.Add(bytes);
            }
        }
    }

    /// <summary>Releases the share. Idempotent.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _isOver = true;
            node.Add(-_bytes);
            _bytes = 0;
        }
    }
}

/// <summary>Tracks the read-ahead memory of all cursors and groups on a node.</summary>
internal sealed class ReadAheadBudget
{
    private long _bytes;

    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>
    /// Returns how many bytes to prefetch: <paramref name="usual"/>, or 1 (the smallest read) while the node's prefetch memory limit is
    /// reached.
    /// </summary>
    public int ReadBytes(int usual) => Bytes < ReadAheadShare.CursorReadAheadBytesMax ? usual : 1;

    public void Add(long bytes) => Interlocked.Add(ref _bytes, bytes);
}
