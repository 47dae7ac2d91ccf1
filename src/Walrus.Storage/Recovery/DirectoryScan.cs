using Walrus.Storage.Files;
using Walrus.Storage.Files.Backends;
using Walrus.Storage.Format;
using Walrus.Storage.Journal;
using Walrus.Storage.Packs;

namespace Walrus.Storage.Recovery;

/// <summary>Lists a store's files and reads the journal headers before replay.</summary>
internal sealed class DirectoryScan(IFileSystem files, StoreFolders folders) : IDisposable
{
    /// <summary>The journal files and their headers.</summary>
    public List<ScannedFile> JournalFiles { get; } = [];

    /// <summary>The next unused journal file number.</summary>
    public int NextNumber { get; private set; }

    /// <summary>The paths of temporary and spare journal files.</summary>
    public List<string> Unfinished { get; } = [];

    /// <summary>The contents of the write buffer file, or null.</summary>
    public StagedTail? Tail { get; private set; }

    /// <summary>The IDs of all packs (immutable data files) found on disk, whether or not the journal references them.</summary>
    public HashSet<PackId> PackFiles { get; } = [];

    public List<string> ForeignFiles { get; } = [];

    /// <summary>Scans the store and creates missing directories. Call once, and dispose this object even on failure.</summary>
    public void Look()
    {
        files.CreateDirectory(folders.Journal);
        files.CreateDirectory(folders.Packs);
        ForeignFiles.AddRange(folders.Foreign(files.List(folders.Root)));
        ScanPacks();
        ScanJournal();
    }

    /// <summary>Closes the given journal files and removes them from the scan result, so that they are not reused for new writes.</summary>
    public void TakeOut(IReadOnlyCollection<ScannedFile> apart)
    {
        foreach (ScannedFile file in apart)
        {
            _ = JournalFiles.Remove(file);
            file.File.Dispose();
        }
    }

    /// <summary>Opens the already archived journal files, which the scan left closed, so that they can be reused.</summary>
    public void OpenIdle()
    {
        for (int i = 0; i < JournalFiles.Count; i++)
        {
            if (JournalFiles[i].File is IdleJournalFile idle)
            {
                JournalFiles[i] = JournalFiles[i] with { File = files.OpenJournalFile(idle.Path, idle.Length) };
            }
        }
    }

    /// <summary>Closes the scanned journal files. Used when no running engine takes ownership of them.</summary>
    public void Dispose()
    {
        foreach (ScannedFile file in JournalFiles)
        {
            file.File.Dispose();
        }
    }

    private void ScanPacks()
    {
        foreach (string name in files.List(folders.Packs))
        {
            if (PackFile.TryParseName(name, out PackId id))
            {
                PackFiles.Add(id);
            }
            else
            {
                ForeignFiles.Add(Path.Combine(folders.Packs, name));
            }
        }
    }

    private void ScanJournal()
    {
        List<ScannedFile> found = [];
        foreach (string name in files.List(folders.Journal))
        {
            string path = Path.Combine(folders.Journal, name);
            if (JournalFileName.TryParse(name, out int number))
            {
                NextNumber = Math.Max(NextNumber, number + 1);
                found.Add(ReadHeader(path));
            }
            else if (path == folders.Stage)
            {
                Tail = StagedTail.Read(files, path);
            }
            else if (name.EndsWith(JournalFileName.UnfinishedSuffix, StringComparison.Ordinal)
                && JournalFileName.TryParse(name[..^JournalFileName.UnfinishedSuffix.Length], out _))
            {
                Unfinished.Add(path);
            }
            else
            {
                ForeignFiles.Add(path);
            }
        }

        // The newest header names the oldest journal file that recovery needs. Older files are already archived and need not be opened.
        Generation oldest = found.Where(file => file.Check == HeaderCheck.Good).Select(file => file.Header)
            .OrderBy(header => header.Generation.Value).LastOrDefault().OldestLive;
        foreach (ScannedFile file in found)
        {
            bool isIdle = file.Check == HeaderCheck.Good && file.Header.Generation < oldest;
            JournalFiles.Add(isIdle ? file : file with { File = files.OpenJournalFile(file.File.Path, file.File.Length) });
        }
    }

    private ScannedFile ReadHeader(string path)
    {
        using IFile file = files.Open(path, FileOpening.ExistingReadOnly);
        long length = file.Length;
        if (length is < LogOptions.JournalFileBytesMin or > LogOptions.JournalFileBytesMax)
        {
            throw new StoreCorruptException(
                path, length, $"invalid journal file size {length}: the file is truncated or is not a journal file");
        }

        byte[] block = new byte[JournalFileHeader.Bytes];
        _ = file.Read(0, block);
        HeaderCheck check = JournalFileHeader.TryRead(block, out JournalFileHeader header);
        return new ScannedFile(new IdleJournalFile(path, length), check, header);
    }
}
