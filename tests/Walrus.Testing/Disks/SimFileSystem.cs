using System.Collections.Concurrent;
using Walrus.Storage;
using Walrus.Storage.Files;
using Walrus.Storage.Files.Backends;

namespace Walrus.Testing.Disks;

/// <summary>
/// An in-memory disk that tracks what was flushed, so that a test can simulate a power failure at any moment. It is harsher than most real
/// disks. A new name can be lost until its directory is flushed. Any subset of the unflushed sectors survives, and any consistent subset of
/// a directory's changes. A new directory is durable at once (<see cref="IFileSystem.CreateDirectory"/>).
/// </summary>
internal sealed class SimFileSystem(int sectorBytes = 512, long capacityBytes = 1L << 40) : IFileSystem
{
    private readonly SortedDictionary<string, SimDirectory> _directories = new(StringComparer.Ordinal);
    private readonly HashSet<string> _locked = new(StringComparer.Ordinal);

    /// <summary>The number of open files, for tests of leaks. Guarded by <see cref="Gate"/>.</summary>
    public int OpenFiles { get; internal set; }

    /// <summary>Paths of the files that the engine has dropped from the page cache, in that order.</summary>
    public ConcurrentQueue<string> LeftCache { get; } = new();

    /// <summary>The read-ahead requests. No data counts as cached.</summary>
    public ConcurrentQueue<(string Path, long Position, long Bytes)> AskedAhead { get; } = new();

    /// <summary>Whether its journal files link a flush to a write, as io_uring does. The engine then uses that path.</summary>
    public bool LinksFlush { get; init; }

    /// <summary>Whether a punched hole adds to the free space. By default it does not.</summary>
    public bool FreesHoles { get; init; }

    /// <summary>Guards the file system with all its directories and files.</summary>
    internal Lock Gate { get; } = new();

    /// <summary>
    /// Returns a possible disk after a power failure, with the flushed data and a random part of the rest. The same seed returns the same
    /// disk. Locks do not survive. This disk stays usable, so a test can try many crashes at one moment.
    /// </summary>
    public SimFileSystem Crash(Random random) => Survivor(new CrashDice(random));

    /// <summary>Returns the disk after a power failure that loses all unflushed data.</summary>
    public SimFileSystem CrashLosingUnflushed() => Survivor(new CrashDice(null));

    /// <summary>
    /// Returns a copy of the disk as the next process finds it after a kill. All writes are visible, but a later power failure can still
    /// lose the unflushed ones. Locks are released.
    /// </summary>
    public SimFileSystem Kill()
    {
        lock (Gate)
        {
            Dictionary<SimInode, SimInode> copies = new(ReferenceEqualityComparer.Instance);
            return With(directory => directory.Clone(inode => Once(copies, inode, static (each, _) => each.Clone(), 0)));
        }
    }

    /// <summary>Silently corrupts one byte by inverting the bits of <paramref name="mask"/>, both on the disk and in the cache.</summary>
    public void Corrupt(string path, long position, byte mask)
    {
        lock (Gate)
        {
            SimInode inode = Inode(path, "corrupt");
            ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(position, inode.Length);
            inode.Corrupt(position, mask);
        }
    }

    /// <summary>
    /// Simulates a failed flush. The file's unflushed writes stay readable, but a later flush succeeds without making them durable.
    /// </summary>
    public void LoseUnflushed(string path)
    {
        lock (Gate)
        {
            Find(path)?.Forget();
        }
    }

    /// <summary>The number of the file's sectors that a power failure may lose.</summary>
    public int UnflushedSectors(string path)
    {
        lock (Gate)
        {
            return Inode(path, "inspect").DirtySectors;
        }
    }

    /// <inheritdoc/>
    public void CreateDirectory(string directory)
    {
        lock (Gate)
        {
            List<string> missing = [];
            for (string? at = Normal(directory); !string.IsNullOrEmpty(at) && !_directories.ContainsKey(at); at = Path.GetDirectoryName(at))
            {
                if (Find(at) is not null)
                {
                    throw FileFaults.FromErrno(FileFaults.NotADirectory, "create", at);
                }

                missing.Add(at);
            }

            foreach (string path in missing)
            {
                _directories.Add(path, new SimDirectory());
            }
        }
    }

    /// <inheritdoc/>
    public bool DirectoryExists(string directory)
    {
        lock (Gate)
        {
            return _directories.ContainsKey(Normal(directory));
        }
    }

    /// <inheritdoc/>
    public IReadOnlyList<string> List(string directory)
    {
        lock (Gate)
        {
            string normal = Normal(directory);
            IEnumerable<string> below =
                _directories.Keys.Where(path => Path.GetDirectoryName(path) == normal).Select(path => Path.GetFileName(path));
            return [.. Folder(normal, "list", directory).Entries.Keys, .. below];
        }
    }

    /// <inheritdoc/>
    public IFile Open(string path, FileOpening opening)
    {
        lock (Gate)
        {
            if (opening is FileOpening.New or FileOpening.NewOutput)
            {
                SimDirectory folder = Folder(Parent(path), "create", path);
                if (folder.Entries.ContainsKey(Path.GetFileName(path)) || _directories.ContainsKey(Normal(path)))
                {
                    throw new FileAccessException("create", path, "it exists already");
                }

                folder.Add(Path.GetFileName(path), new SimInode(sectorBytes));
            }

            SimInode inode = Inode(path, "open");
            OpenFiles++;
            return new SimFile(this, inode, path, opening == FileOpening.ExistingReadOnly);
        }
    }

    /// <inheritdoc/>
    public void Delete(string path)
    {
        lock (Gate)
        {
            if (Find(path) is not null)
            {
                Folder(Parent(path), "delete", path).Remove(Path.GetFileName(path));
            }
            else if (_directories.ContainsKey(Normal(path)))
            {
                throw new FileAccessException("delete", path, "it is a directory");
            }
        }
    }

    /// <inheritdoc/>
    public void Rename(string from, string to)
    {
        lock (Gate)
        {
            if (Parent(from) != Parent(to))
            {
                throw new ArgumentException($"'{to}' is not in the directory of '{from}'.", nameof(to));
            }

            Inode(from, "rename");
            Folder(Parent(from), "rename", from).Rename(Path.GetFileName(from), Path.GetFileName(to));
        }
    }

    /// <inheritdoc/>
    public void FlushDirectory(string directory)
    {
        lock (Gate)
        {
            Folder(Normal(directory), "open", directory).Flush();
        }
    }

    /// <inheritdoc/>
    public long FreeBytes(string directory)
    {
        lock (Gate)
        {
            Folder(Normal(directory), "read the free space of", directory);
            return FreeBytes();
        }
    }

    public long? TotalBytes(string directory) => capacityBytes;

    /// <inheritdoc/>
    public IDisposable Lock(string path)
    {
        lock (Gate)
        {
            SimDirectory folder = Folder(Parent(path), "lock", path);
            string normal = Normal(path);
            if (!_locked.Add(normal))
            {
                throw new DirectoryInUseException(path, Environment.ProcessId);
            }

            if (!folder.Entries.ContainsKey(Path.GetFileName(path)))
            {
                folder.Add(Path.GetFileName(path), new SimInode(sectorBytes));
            }

            return new HeldLock(this, normal);
        }
    }

    /// <inheritdoc/>
    public IJournalFile OpenJournalFile(string path, long length)
    {
        PositionedJournalFile file = new(Open(path, FileOpening.Existing), length);
        return LinksFlush ? new LinkingJournalFile(file) : file;
    }

    /// <summary>Called under the lock before a file grows.</summary>
    internal void TakeRoom(string path, long growth)
    {
        if (growth > 0 && growth > FreeBytes())
        {
            throw new DiskFullException(path);
        }
    }

    /// <summary>On Windows, the engine turns a path such as <c>/data</c> into <c>C:\data</c>. Both must name the same entry.</summary>
    private static string Normal(string path) =>
        Path.TrimEndingDirectorySeparator(OperatingSystem.IsWindows() ? Path.GetFullPath(path) : path);

    private static string Parent(string path) => Path.GetDirectoryName(Normal(path)) ?? string.Empty;

    /// <summary>A file may have both a durable and a visible name. Both must refer to the same copy.</summary>
    private static SimInode Once<T>(Dictionary<SimInode, SimInode> made, SimInode inode, Func<SimInode, T, SimInode> make, T argument)
    {
        if (!made.TryGetValue(inode, out SimInode? copy))
        {
            made.Add(inode, copy = make(inode, argument));
        }

        return copy;
    }

    private SimFileSystem Survivor(CrashDice dice)
    {
        lock (Gate)
        {
            Dictionary<SimInode, SimInode> left = new(ReferenceEqualityComparer.Instance);
            return With(directory =>
                directory.Survivor(dice, inode => Once(left, inode, static (each, with) => each.Survivor(with), dice)));
        }
    }

    private SimFileSystem With(Func<SimDirectory, SimDirectory> copy)
    {
        SimFileSystem other = new(sectorBytes, capacityBytes) { LinksFlush = LinksFlush };
        foreach ((string path, SimDirectory directory) in _directories)
        {
            other._directories.Add(path, copy(directory));
        }

        return other;
    }

    private long FreeBytes() => capacityBytes
        - _directories.Values.Sum(directory => directory.Entries.Values.Sum(inode => inode.Length - (FreesHoles ? inode.HoleBytes : 0)));

    private SimInode? Find(string path) =>
        _directories.TryGetValue(Parent(path), out SimDirectory? folder)
            ? folder.Entries.GetValueOrDefault(Path.GetFileName(Normal(path)))
            : null;

    private SimInode Inode(string path, string operation) =>
        Find(path) ?? throw new FileAccessException(operation, path, "no such file or directory");

    private SimDirectory Folder(string normal, string operation, string path) =>
        _directories.GetValueOrDefault(normal) ?? throw new FileAccessException(operation, path, "no such file or directory");

    private sealed class HeldLock(SimFileSystem disk, string path) : IDisposable
    {
        private bool _released;

        public void Dispose()
        {
            lock (disk.Gate)
            {
                if (!_released)
                {
                    _released = true;
                    disk._locked.Remove(path);
                }
            }
        }
    }
}
