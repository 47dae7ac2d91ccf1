using Walrus.Storage.Workers;

namespace Walrus.Storage.Journal;

/// <summary>
/// Has the kernel write the journal file to the disk on the thread pool, while appends go on: telling it takes as long as the disk needs to take the bytes.
/// Only a help: a writer that is too far ahead does it itself.
/// </summary>
internal sealed class BehindWriter : PoolJob
{
    private JournalFile? _file;

    /// <summary>Queues a look at <paramref name="file"/> unless one is queued already. Allocates nothing.</summary>
    public void WriteSoon(JournalFile file)
    {
        Volatile.Write(ref _file, file);
        RunSoon();
    }

    /// <inheritdoc/>
    protected override void Run()
    {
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
