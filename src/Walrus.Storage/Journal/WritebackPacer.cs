using Walrus.Storage.Workers;

namespace Walrus.Storage.Journal;

/// <summary>
/// Writes journal data to the disk in the background, so that an fsync has little left to write. Thread pool threads start the writeback in
/// chunks. The committer waits when it is more than <see cref="WindowBytes"/> ahead of the disk. The pool threads never wait, because that
/// would stall Raft and client requests.
/// </summary>
internal sealed class WritebackPacer(TimeProvider time) : PoolJob
{
    /// <summary>The limit on unflushed journal bytes is lowered on a slow disk, but never below this value.</summary>
    public const long UnflushedBytesMin = 8L * 1024 * 1024;

    /// <summary>The upper limit for how many bytes journal writes may run ahead of disk writeback before appends wait.</summary>
    public const int JournalBehindBytesMax = 10 * 1024 * 1024;

    private const int PiecesOfWindow = 5;

    /// <summary>Chunks are page-aligned for every supported page size.</summary>
    private const int PageBytesMax = 64 * 1024;

    /// <summary>
    /// The wait for writeback above which the disk counts as lagging. Shorter waits mean that writeback had already completed.
    /// </summary>
    private static readonly TimeSpan NoticeableWait = TimeSpan.FromMilliseconds(1);

    /// <summary>
    /// A disk counts as fast once a flush has completed within this time. Only on a fast disk is <see cref="UnflushedBytesMax"/> lowered to
    /// reduce latency. The threshold allows for a caller having to wait for three flushes after a burst of appends.
    /// </summary>
    private static readonly TimeSpan QuickFlush = TimeSpan.FromMilliseconds(10);

    private readonly Lock _beginGate = new();
    private readonly DiskThroughputEstimator _pace = new();
    private readonly long _started = time.GetTimestamp();
    private JournalFile? _file;
    private int _begun;
    private int _awaited;
    private volatile bool _isDiskLate;
    private volatile bool _canFlushQuickly;

    /// <summary>
    /// True if the journal writer had to wait for the disk to finish the last chunk of writeback, so the next write will probably block.
    /// </summary>
    public bool IsDiskLate => _isDiskLate;

    /// <summary>The append queue size at which backpressure starts.</summary>
    public int QueueBytes => _pace.Bytes;

    /// <summary>The number of bytes not yet written back to the disk above which appends wait.</summary>
    public int WindowBytes => Math.Min(_pace.Bytes, JournalBehindBytesMax);

    /// <summary>
    /// The number of unflushed bytes above which appends wait for a flush. The limit stays at its maximum on disks where every flush is
    /// slow, because a lower limit would only reduce throughput there.
    /// </summary>
    public long UnflushedBytesMax =>
        _canFlushQuickly
            ? Math.Clamp(2L * _pace.Bytes, UnflushedBytesMin, FsyncSchedule.UnflushedBytesMax)
            : FsyncSchedule.UnflushedBytesMax;

    private int PieceBytes => (WindowBytes / PiecesOfWindow) & -PageBytesMax;

    /// <summary>Switches to a new active file. Requires the journal write lock.</summary>
    public void Follow(JournalFile file)
    {
        lock (_beginGate)
        {
            (_file, _begun, _awaited) = (file, 0, 0);
        }
    }

    /// <summary>Schedules writeback if a full chunk is ready. Never blocks or allocates.</summary>
    public void Notice(int written)
    {
        if (written - Volatile.Read(ref _begun) >= PieceBytes)
        {
            RunSoon();
        }
    }

    /// <summary>Starts writeback of every complete chunk.</summary>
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
    /// Waits until the writeback backlog before <paramref name="end"/> fits in the window. Requires the journal write lock.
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
                // The background job has fallen behind. Start the writeback on this thread to keep the disk busy.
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

    /// <summary>
    /// Adds the time spent waiting for a flush to the throughput estimate. Without it, the estimate would reflect only the speed of the
    /// disk's write cache. Requires the journal write lock.
    /// </summary>
    public void CountWait(TimeSpan waited) => _pace.Observe(bytes: 0, waited, time.GetElapsedTime(_started));

    /// <summary>Records the duration of a non-empty flush. Called by the flushing thread.</summary>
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
            // The journal file was archived or the engine was closed. In both cases the file has already been flushed.
        }
    }
}
