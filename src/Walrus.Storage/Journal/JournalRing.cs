using Walrus.Storage.Files;
using Walrus.Storage.Files.Backends;
using Walrus.Storage.Format;

namespace Walrus.Storage.Journal;

/// <summary>
/// The ring's files and what each is used for: one current, perhaps one prepared to follow it, full ones waiting to be packed, and free
/// ones. Knows no records. Thread-safe; nothing here blocks on anything but the disk.
/// </summary>
/// <remarks>
/// A free file is made ready by blanking its header durably BEFORE any of its old bytes are overwritten. Otherwise a power cut could leave
/// the header of an old generation above the bytes of a new one, which would look like damage to acknowledged data.
/// </remarks>
internal sealed class JournalRing : IDisposable
{
    private readonly Lock _gate = new();
    private readonly IFileSystem _files;
    private readonly string _directory;
    private readonly long _fileBytes;
    private readonly int _filesMax;
    private readonly Queue<JournalFile> _full = new();
    private readonly Queue<IJournalFile> _free = new();
    private readonly List<IJournalFile> _all = [];
    private IJournalFile? _prepared;
    private volatile string? _spare;
    private int _nextSlot;

    /// <summary>
    /// A ring over the files of <paramref name="found"/>; <see cref="AddFull"/> and <see cref="AddFree"/> say what they are used for. New ones get numbers from
    /// <paramref name="nextNumber"/> on, above those of kept files.
    /// </summary>
    public JournalRing(IFileSystem files, string directory, long fileBytes, int filesMax, IReadOnlyList<IJournalFile> found, int nextNumber)
    {
        _files = files;
        _directory = directory;
        _fileBytes = fileBytes;
        _filesMax = filesMax;
        FilesEverMax = Math.Max(filesMax, found.Count + 1);
        _all.AddRange(found);
        _nextSlot = nextNumber;
    }

    /// <summary>The most files that there may ever be: one more than were found may be needed to begin.</summary>
    public int FilesEverMax { get; }

    /// <summary>Bytes of each new file.</summary>
    public long FileBytes => _fileBytes;

    /// <summary>
    /// What the ring will still take of the disk until it has all its files. What the spare file has is as good as free: it is there for when nothing else is.
    /// </summary>
    public long BytesToCome
    {
        get
        {
            lock (_gate)
            {
                return (Math.Max(0, _filesMax - _all.Count) - (_spare is null ? 0 : 1)) * _fileBytes;
            }
        }
    }

    /// <summary>
    /// False for files that are mostly written once: then their room is only reserved. Where a flush follows each append, blocks that were written before take
    /// three times as many.
    /// </summary>
    public bool FillsFiles { get; init; } = true;

    /// <summary>How files are opened now.</summary>
    public JournalBackendInUse Backend => _files.Backend;

    /// <summary>True when a file is ready to become the current one.</summary>
    public bool IsNextReady
    {
        get
        {
            lock (_gate)
            {
                return _prepared is not null;
            }
        }
    }

    /// <summary>The oldest generation that still waits for packing, without taking it; null when none does.</summary>
    public JournalFile? OldestFull
    {
        get
        {
            lock (_gate)
            {
                return _full.Count > 0 ? _full.Peek() : null;
            }
        }
    }

    /// <summary>Full files that wait for packing.</summary>
    public int FullCount
    {
        get
        {
            lock (_gate)
            {
                return _full.Count;
            }
        }
    }

    /// <summary>Whether appends wait for a file of the ring, or are about to.</summary>
    public bool IsLate => FullCount >= _filesMax - 1;

    /// <summary>Takes the prepared file for use; null when there is none yet.</summary>
    public IJournalFile? TakePrepared()
    {
        lock (_gate)
        {
            IJournalFile? file = _prepared;
            _prepared = null;
            return file;
        }
    }

    /// <summary>Queues a file that takes no more records and waits to be packed.</summary>
    public void AddFull(JournalFile file)
    {
        lock (_gate)
        {
            _full.Enqueue(file);
        }
    }

    /// <summary>Takes back a file whose records are no longer needed.</summary>
    public void AddFree(IJournalFile file)
    {
        lock (_gate)
        {
            _free.Enqueue(file);
        }
    }

    /// <summary>
    /// Removes the oldest full file, which must be <paramref name="file"/>, and makes it free; deletes it when the ring has grown beyond its
    /// bound. A deleted file that a power cut brings back is one whose entries are in packs: it does no harm.
    /// </summary>
    public void Release(JournalFile file)
    {
        lock (_gate)
        {
            Invariant.Holds(_full.Count > 0 && ReferenceEquals(_full.Peek(), file), "journal files are released in order");
            _ = _full.Dequeue();
            if (_all.Count <= _filesMax)
            {
                _free.Enqueue(file.File);
                return;
            }

            _all.Remove(file.File);
        }

        file.File.Dispose();
        _files.Delete(file.File.Path);
    }

    /// <summary>
    /// Removes the oldest full file, which must be <paramref name="file"/>: it is history from here on, and is never written again. A new file takes its place
    /// when one is needed.
    /// </summary>
    public void Keep(JournalFile file)
    {
        lock (_gate)
        {
            Invariant.Holds(_full.Count > 0 && ReferenceEquals(_full.Peek(), file), "journal files are kept in order");
            _ = _full.Dequeue();
            _ = _all.Remove(file.File);
        }

        file.File.Dispose();
    }

    /// <summary>
    /// Makes a file ready for <see cref="TakePrepared"/>: a free one blanked, or a new one while the ring may grow. False when all files are
    /// in use. One caller at a time. <paramref name="beyondMax"/> lets the ring grow by one, which only opening a store with a full ring needs
    /// (again and again, when each process is killed before it has packed anything); <see cref="Release"/> shrinks it again.
    /// </summary>
    /// <exception cref="StorageException">The disk is full or failed; the ring is as before.</exception>
    public bool TryPrepare(bool beyondMax = false)
    {
        IJournalFile? free;
        lock (_gate)
        {
            if (_prepared is not null)
            {
                return true;
            }

            _ = _free.TryDequeue(out free);
            if (free is null && !beyondMax && _all.Count >= _filesMax)
            {
                return false;
            }
        }

        IJournalFile ready = free is { } recycled && recycled.Length == _fileBytes ? Blank(recycled) : Replace(free, mayTakeSpare: beyondMax);
        lock (_gate)
        {
            _prepared = ready;
        }

        return true;
    }

    /// <summary>
    /// Makes a file that only the next opening takes, which always needs one: so a store opens on a volume that others have filled. Where there is one already,
    /// or no room, nothing happens. The caller of <see cref="TryPrepare"/> calls it.
    /// </summary>
    /// <exception cref="StorageException">The disk has failed.</exception>
    public void KeepSpare()
    {
        try
        {
            _spare ??= Make(fills: false); // Zeroes now would delay the first flushes of every start.
        }
        catch (StorageException fault) when (fault.IsTransient)
        {
            // There is none, then.
        }
    }

    /// <summary>What was being made when the store was last open: one that has its full length is the spare, the others are deleted.</summary>
    /// <exception cref="StorageException">One cannot be looked at or deleted.</exception>
    public void AddUnfinished(IEnumerable<string> paths)
    {
        foreach (string path in paths)
        {
            _ = JournalFileName.TryParse(Path.GetFileName(path[..^JournalFileName.UnfinishedSuffix.Length]), out int slot);
            if (_spare is null && slot >= _nextSlot && LengthOf(path) == _fileBytes)
            {
                _spare = path;
                _nextSlot = slot + 1;
            }
            else
            {
                _files.Delete(path);
            }
        }
    }

    /// <summary>Closes all files; the records stay.</summary>
    public void Dispose()
    {
        foreach (IJournalFile file in _all)
        {
            file.Dispose();
        }
    }

    private IJournalFile Blank(IJournalFile file)
    {
        try
        {
            file.Write(0, new byte[JournalFileHeader.Bytes]);
            file.Flush();
            return file;
        }
        catch (StorageException)
        {
            AddFree(file);
            throw;
        }
    }

    private long LengthOf(string path)
    {
        using IFile file = _files.Open(path, FileOpening.ExistingReadOnly);
        return file.Length;
    }

    /// <summary>A new file, in the place of one whose size is not the configured one any more.</summary>
    private IJournalFile Replace(IJournalFile? old, bool mayTakeSpare)
    {
        if (old is not null)
        {
            lock (_gate)
            {
                _all.Remove(old);
            }

            old.Dispose();
            _files.Delete(old.Path);
        }

        string made = (mayTakeSpare ? TakeSpare() : null) ?? Make(FillsFiles);
        string path = made[..^JournalFileName.UnfinishedSuffix.Length];
        try
        {
            _files.Rename(made, path);
            made = path;
            _files.FlushDirectory(_directory);
            IJournalFile opened = _files.OpenJournalFile(path, _fileBytes);
            lock (_gate)
            {
                _all.Add(opened);
            }

            return opened;
        }
        catch (StorageException)
        {
            _files.DeleteLeftover(made);
            throw;
        }
    }

    /// <summary>The spare file, filled where files are filled and the volume allows it; null when there is none.</summary>
    private string? TakeSpare()
    {
        string? spare = _spare;
        _spare = null;
        try
        {
            if (spare is not null && FillsFiles)
            {
                using IFile file = _files.Open(spare, FileOpening.Existing);
                file.Allocate(_fileBytes);
                file.Flush();
            }
        }
        catch (StorageException full) when (full is DiskFullException or FlushFailedException)
        {
            // A volume that copies on write wants room even for this. The file serves as it is, with slower flushes.
        }

        return spare;
    }

    /// <summary>
    /// Makes a file under a name of its own, which it gives: a file of the ring's name always has its full length, so a shorter one was damaged.
    /// </summary>
    private string Make(bool fills)
    {
        string unfinished = Path.Combine(_directory, JournalFileName.Of(_nextSlot) + JournalFileName.UnfinishedSuffix);
        _nextSlot++;
        try
        {
            using IFile file = _files.Open(unfinished, FileOpening.New);
            if (fills)
            {
                file.Allocate(_fileBytes);
            }
            else
            {
                file.Reserve(_fileBytes);
            }

            file.Flush();
            return unfinished;
        }
        catch (StorageException)
        {
            // Or each retry would leave one more file behind.
            _files.DeleteLeftover(unfinished);
            throw;
        }
    }
}
