namespace Walrus.Cluster;

/// <summary>
/// What the cursors and groups of one owner have read ahead, as a part of what the node's have. The owner gives it all back when it is over: its idle cursors
/// are never visited again.
/// </summary>
internal sealed class ReadAheadShare(ReadAheadBudget node) : IDisposable
{
    private readonly Lock _gate = new();
    private long _bytes;
    private bool _isOver;

    /// <summary>More, or with a negative number less, is held. Does not count once this is disposed.</summary>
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

    /// <summary>Gives back all that is counted here, and counts nothing any more. Any number of times.</summary>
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

/// <summary>Counts what all cursors of a node have read ahead.</summary>
internal sealed class ReadAheadBudget
{
    private long _bytes;

    /// <summary>Bytes that are held now.</summary>
    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>How many bytes to read: the usual, or as little as can be while too much is held.</summary>
    public int ReadBytes(int usual) => Bytes < Limits.CursorReadAheadBytesMax ? usual : 1;

    /// <summary>More, or with a negative number less, is held.</summary>
    public void Add(long bytes) => Interlocked.Add(ref _bytes, bytes);
}
