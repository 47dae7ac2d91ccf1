using System.Collections.Concurrent;
using System.Collections.Immutable;
using Walrus.Storage.Files;
using Walrus.Storage.Files.Backends;
using Walrus.Storage.Format;

namespace Walrus.Storage.Journal;

/// <summary>
/// The ring's files and what each is used for: one current, perhaps one prepared to follow it, full ones waiting to be packed, and free
/// ones. Knows no records, and blocks on nothing but the disk. The committer takes prepared files and adds full ones; any thread may look. Everything else is
/// for one thread at a time: the opener, then the keeper, then the closer.
/// </summary>
/// <remarks>
/// A free file is made ready by blanking its header durably BEFORE any of its old bytes are overwritten. Otherwise a power cut could leave
/// the header of an old generation above the bytes of a new one, which would look like damage to acknowledged data.
/// </remarks>
/// <param name="files">The disk.</param>
/// <param name="directory">The journal's.</param>
/// <param name="fileBytes">Bytes of each new file.</param>
/// <param name="filesMax">Files that the ring may have.</param>
/// <param name="found">The files that are there; <see cref="AddFull"/> and <see cref="AddFree"/> say what they are used for.</param>
/// <param name="nextNumber">New files get numbers from here on, above those of kept files.</param>
internal sealed class JournalRing(IFileSystem files, string directory, long fileBytes, int filesMax, IReadOnlyList<IJournalFile> found, int nextNumber) : IDisposable
{
    private readonly ConcurrentQueue<JournalFile> _full = new();
    private readonly Queue<IJournalFile> _free = new();
    private volatile ImmutableList<IJournalFile> _all = [.. found];
    private volatile IJournalFile? _prepared;
    private volatile string? _spare;
    private int _nextSlot = nextNumber;

    /// <summary>The most files that there may ever be: one more than were found may be needed to begin.</summary>
    public int FilesEverMax { get; } = Math.Max(filesMax, found.Count + 1);

    /// <summary>Bytes of each new file.</summary>
    public long FileBytes => fileBytes;

    /// <summary>
    /// What the ring will still take of the disk until it has all its files. What the spare file has is as good as free: it is there for when nothing else is.
    /// </summary>
    public long BytesToCome => (Math.Max(0, filesMax - _all.Count) - (_spare is null ? 0 : 1)) * fileBytes;

    /// <summary>
    /// False for files that are mostly written once: then their room is only reserved. Where a flush follows each append, blocks that were written before take
    /// three times as many.
    /// </summary>
    public bool FillsFiles { get; init; } = true;

    /// <summary>How files are opened now.</summary>
    public JournalBackendInUse Backend => files.Backend;

    /// <summary>True when a file is ready to become the current one.</summary>
    public bool IsNextReady => _prepared is not null;

    /// <summary>The oldest generation that still waits for packing, without taking it; null when none does.</summary>
    public JournalFile? OldestFull => _full.TryPeek(out JournalFile? oldest) ? oldest : null;

    /// <summary>Full files that wait for packing.</summary>
    public int FullCount => _full.Count;

    /// <summary>Whether every file of the ring is in use, so that appends wait for packing, or are about to.</summary>
    public bool IsLate => FullCount + (IsNextReady ? 1 : 0) >= filesMax - 1;

    /// <summary>Whether <see cref="IsLate"/> would hold with a next file ready.</summary>
    public bool IsLateWithNext => FullCount + 1 >= filesMax - 1;

    /// <summary>Takes the prepared file for use; null when there is none yet.</summary>
    public IJournalFile? TakePrepared() => Interlocked.Exchange(ref _prepared, null);

    /// <summary>Queues a file that takes no more records and waits to be packed.</summary>
    public void AddFull(JournalFile file) => _full.Enqueue(file);

    /// <summary>Takes back a file whose records are no longer needed.</summary>
    public void AddFree(IJournalFile file) => _free.Enqueue(file);

    /// <summary>
    /// Removes the oldest full file, which must be <paramref name="file"/>, and makes it free; deletes it when the ring has grown beyond its
    /// bound. A deleted file that a power cut brings back is one whose entries are in packs: it does no harm.
    /// </summary>
    public void Release(JournalFile file)
    {
        Invariant.Holds(_full.TryDequeue(out JournalFile? oldest) && ReferenceEquals(oldest, file), "journal files are released in order");
        if (_all.Count <= filesMax)
        {
            AddFree(file.File);
            return;
        }

        Close(file.File);
        files.Delete(file.File.Path);
    }

    /// <summary>
    /// Removes the oldest full file, which must be <paramref name="file"/>: it is history from here on, and is never written again. A new file takes its place
    /// when one is needed.
    /// </summary>
    public void Keep(JournalFile file)
    {
        Invariant.Holds(_full.TryDequeue(out JournalFile? oldest) && ReferenceEquals(oldest, file), "journal files are kept in order");
        Close(file.File);
    }

    /// <summary>
    /// Makes a file ready for <see cref="TakePrepared"/>: a free one blanked, or a new one while the ring may grow. False when all files are
    /// in use. One caller at a time. <paramref name="beyondMax"/> lets the ring grow by one, which only opening a store with a full ring needs
    /// (again and again, when each process is killed before it has packed anything); <see cref="Release"/> shrinks it again.
    /// </summary>
    /// <exception cref="StorageException">The disk is full or failed; the ring is as before.</exception>
    public bool TryPrepare(bool beyondMax = false)
    {
        if (IsNextReady)
        {
            return true;
        }

        if (!_free.TryDequeue(out IJournalFile? free) && !beyondMax && _all.Count >= filesMax)
        {
            return false;
        }

        _prepared = free?.Length == fileBytes ? Blank(free) : Replace(free, mayTakeSpare: beyondMax);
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
            if (_spare is null && slot >= _nextSlot && LengthOf(path) == fileBytes)
            {
                _spare = path;
                _nextSlot = slot + 1;
            }
            else
            {
                files.Delete(path);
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

    private void Close(IJournalFile file)
    {
        _all = _all.Remove(file);
        file.Dispose();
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
        using IFile file = files.Open(path, FileOpening.ExistingReadOnly);
        return file.Length;
    }

    /// <summary>A new file, in the place of one whose size is not the configured one any more.</summary>
    private IJournalFile Replace(IJournalFile? old, bool mayTakeSpare)
    {
        if (old is not null)
        {
            Close(old);
            files.Delete(old.Path);
        }

        string made = (mayTakeSpare ? TakeSpare() : null) ?? Make(FillsFiles);
        string path = made[..^JournalFileName.UnfinishedSuffix.Length];
        try
        {
            files.Rename(made, path);
            made = path;
            files.FlushDirectory(directory);
            IJournalFile opened = files.OpenJournalFile(path, fileBytes);
            _all = _all.Add(opened);
            return opened;
        }
        catch (StorageException)
        {
            files.DeleteLeftover(made);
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
                using IFile file = files.Open(spare, FileOpening.Existing);
                file.Allocate(fileBytes);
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
        string unfinished = Path.Combine(directory, JournalFileName.Of(_nextSlot) + JournalFileName.UnfinishedSuffix);
        _nextSlot++;
        try
        {
            using IFile file = files.Open(unfinished, FileOpening.New);
            if (fills)
            {
                file.Allocate(fileBytes);
            }
            else
            {
                file.Reserve(fileBytes);
            }

            file.Flush();
            return unfinished;
        }
        catch (StorageException)
        {
            // Or each retry would leave one more file behind.
            files.DeleteLeftover(unfinished);
            throw;
        }
    }
}
