using System.Collections.Immutable;

namespace Walrus.Storage.Journal;

/// <summary>The journal's files that may hold unflushed records, oldest first; the last is the current one. Thread-safe; flushes run beside appends.</summary>
/// <remarks>
/// One flush at a time, and none after one that failed: the kernel reports a lost page to one caller only, and the other's flush of the same file would seem to
/// have succeeded.
/// </remarks>
internal sealed class DirtyFiles
{
    private readonly Lock _flushGate = new();
    private Exception? _failedFlush;
    private ImmutableList<JournalFile> _files = [];

    /// <summary>How many, the current one included.</summary>
    public int Count => Volatile.Read(ref _files).Count;

    /// <summary>A file has become the current one.</summary>
    public void Add(JournalFile current) => ImmutableInterlocked.Update(ref _files, static (files, file) => files.Add(file), current);

    /// <summary>Flushes them all, oldest first. In the flusher's turn.</summary>
    /// <exception cref="StorageException">Final.</exception>
    public void FlushAll()
    {
        ImmutableList<JournalFile> files = Volatile.Read(ref _files);
        for (int i = 0; i < files.Count - 1; i++)
        {
            // It takes no more records, so it never needs another flush.
            Flush(files[i]);
            _ = ImmutableInterlocked.Update(ref _files, static (all, full) => all.Remove(full), files[i]);
        }

        Flush(files[^1]);
    }

    /// <summary>Flushes one file. With <paramref name="records"/> they are written in the same step.</summary>
    /// <exception cref="StorageException">Final.</exception>
    public void Flush(JournalFile file, ReadOnlySpan<byte> records = default)
    {
        lock (_flushGate)
        {
            if (_failedFlush is { } before)
            {
                throw new FlushFailedException(file.File.Path, "an earlier flush of the journal failed", before);
            }

            try
            {
                if (records.IsEmpty)
                {
                    file.Drain();
                    file.File.Flush();
                }
                else
                {
                    file.AppendAndFlush(records);
                }
            }
            catch (Exception fault)
            {
                _failedFlush = fault;
                throw;
            }
        }
    }
}
