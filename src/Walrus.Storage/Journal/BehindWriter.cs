using Walrus.Storage.Workers;

namespace Walrus.Storage.Journal;

/// <summary>
/// Keeps little of the current journal file on its way to the disk, so that a flush never has much to write. Threads of the pool have the kernel write the
/// file piece by piece while appends go on. The holder of the committer's role waits for the oldest piece when it is a whole window ahead.
/// </summary>
/// <remarks>
/// <code>
/// 0 ........... awaited ........... begun ........... the next record
///   on the disk         on its way        in the page cache or the stage
/// </code>
/// Only the role waits for the disk: with the pool's threads asleep here, a node would answer neither Raft nor its clients.
/// </remarks>
internal sealed class BehindWriter(TimeProvider time) : PoolJob
{
    private const int PiecesOfWindow = 5;

    /// <summary>Pieces are whole pages on every system.</summary>
    private const int PageBytesMax = 64 * 1024;

    /// <summary>A piece that has arrived already is confirmed in microseconds.</summary>
    private static readonly TimeSpan NoticeableWait = TimeSpan.FromMilliseconds(1);

    /// <summary>A caller behind a burst waits for up to three flushes, and for new blocks the file system makes two of each.</summary>
    private static readonly TimeSpan QuickFlush = TimeSpan.FromMilliseconds(10);

    private readonly Lock _beginGate = new();
    private readonly DiskPace _pace = new();
    private readonly long _started = time.GetTimestamp();
    private JournalFile? _file;
    private int _begun;
    private int _awaited;
    private volatile bool _isDiskLate;
    private volatile bool _canFlushQuickly;

    /// <summary>True when the role had to wait for the last piece, so the next write will probably wait, too.</summary>
    public bool IsDiskLate => _isDiskLate;

    /// <summary>Bytes that may wait for the committer before a server stops taking appends.</summary>
    public int QueueBytes => _pace.Bytes;

    /// <summary>Bytes of the journal that may be missing on the disk before appends wait.</summary>
    public int WindowBytes => Math.Min(_pace.Bytes, Limits.JournalBehindBytesMax);

    /// <summary>Bytes that may be written and not durable before appends wait. The disk may hold them in its cache, which the next flush has to empty.</summary>
    /// <remarks>Where even the smallest flush is slow, no bound makes a caller's wait short, and a low one would only cost the appends their rate.</remarks>
    public long UnflushedBytesMax => _canFlushQuickly ? Math.Clamp(2L * _pace.Bytes, Limits.UnflushedBytesMin, Limits.UnflushedBytesMax) : Limits.UnflushedBytesMax;

    private int PieceBytes => (WindowBytes / PiecesOfWindow) & -PageBytesMax;

    /// <summary><paramref name="file"/> becomes the current one. The rest of the one before is left to its flush. Under the committer's role.</summary>
    public void Follow(JournalFile file)
    {
        lock (_beginGate)
        {
            (_file, _begun, _awaited) = (file, 0, 0);
        }
    }

    /// <summary>The file holds the bytes below <paramref name="written"/> now. Never waits, and allocates nothing.</summary>
    public void Notice(int written)
    {
        if (written - Volatile.Read(ref _begun) >= PieceBytes)
        {
            RunSoon();
        }
    }

    /// <summary>Has the kernel begin to write every whole piece that the file holds.</summary>
    public void BeginPieces()
    {
        lock (_beginGate)
        {
            while (PieceBytes is var piece && _file!.Written - _begun >= piece)
            {
                _file.File.BeginWriting(_begun, piece);
                Volatile.Write(ref _begun, _begun + piece);
            }
        }
    }

    /// <summary>
    /// Waits until at most a window of the finished records below <paramref name="end"/> is missing on the disk. A second call with the same end does not wait.
    /// Under the committer's role.
    /// </summary>
    /// <exception cref="StorageException">The file cannot be written.</exception>
    public void AwaitWindow(int end)
    {
        while (end - _awaited > WindowBytes)
        {
            long since = time.GetTimestamp();
            int piece = PieceBytes;
            if (Volatile.Read(ref _begun) - _awaited < 2 * piece)
            {
                // The pool is late, and the disk would have nothing to do behind this piece.
                _file!.Publish(end);
                _file.DrainPages();
            }

            _file!.File.AwaitWriting(_awaited, piece);
            _awaited += piece;
            TimeSpan waited = time.GetElapsedTime(since);
            _isDiskLate = waited > NoticeableWait;
            _pace.Observe(piece, waited, time.GetElapsedTime(_started));
        }
    }

    /// <summary>Appends have waited for a flush. That time belongs to the disk's rate, which would otherwise be that of its cache. Under the committer's role.</summary>
    public void CountWait(TimeSpan waited) => _pace.Observe(bytes: 0, waited, time.GetElapsedTime(_started));

    /// <summary>A flush that had something to write is done. In the flusher's turn.</summary>
    public void CountFlush(TimeSpan took) => _canFlushQuickly |= took <= QuickFlush;

    /// <inheritdoc/>
    protected override void Run()
    {
        try
        {
            BeginPieces();
        }
        catch (ObjectDisposedException)
        {
            // The file became history, or the engine was closed: it was flushed before.
        }
    }
}
