namespace Walrus.Storage.Journal;

/// <summary>
/// Has the kernel write the journal file to the disk on the thread pool, while appends go on: telling it takes as long as the disk needs to take the bytes. Only a help: a writer that is too far ahead does it itself.
/// </summary>
internal sealed class BehindWriter : IThreadPoolWorkItem
{
    private JournalFile? _file;
    private int _isQueued;

    /// <summary>Queues a look at <paramref name="file"/> unless one is queued already. Allocates nothing.</summary>
    public void WriteSoon(JournalFile file)
    {
        Volatile.Write(ref _file, file);
        if (Volatile.Read(ref _isQueued) == 0 && Interlocked.Exchange(ref _isQueued, 1) == 0)
        {
            _ = ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }
    }

    /// <inheritdoc/>
    public void Execute()
    {
        Volatile.Write(ref _isQueued, 0);
        try
        {
            Volatile.Read(ref _file)?.WriteBehind();
        }
        catch (ObjectDisposedException)
        {
            // The file became history, or the engine was closed: it was flushed before.
        }
    }
}
