namespace Walrus.Storage.Files;

/// <summary>
/// The file system abstraction, which tests replace with a simulation. I/O errors are thrown as <see cref="StorageException"/>.
/// </summary>
internal interface IFileSystem
{
    /// <summary>Durably creates the directory and any missing parents.</summary>
    void CreateDirectory(string directory);

    bool DirectoryExists(string directory);

    /// <summary>The names (not paths) of the directory's files and folders, in no particular order.</summary>
    IReadOnlyList<string> List(string directory);

    /// <summary>Opens a file for reading and writing. The caller disposes it.</summary>
    IFile Open(string path, FileOpening opening);

    /// <summary>Deletes a file if it exists. The deletion is durable only after <see cref="FlushDirectory"/>.</summary>
    void Delete(string path);

    /// <summary>Renames within one directory, replacing the target in one step. Durable only after <see cref="FlushDirectory"/>.</summary>
    void Rename(string from, string to);

    /// <summary>
    /// Makes creations, renames and deletions in <paramref name="directory"/> durable (fsync of the directory, man 2 fsync).
    /// </summary>
    void FlushDirectory(string directory);

    /// <summary>
    /// True if the kernel's read-ahead is known to be too small, so sequential readers should call <see cref="IReadOnlyFile.WillNeed"/>.
    /// </summary>
    bool WantsReadAhead(string directory) => false;

    /// <summary>Reads without the page cache. Null if the platform cannot.</summary>
    IDirectReader? DirectReader => null;

    /// <summary>Returns the free bytes that an unprivileged process can use on the directory's volume.</summary>
    long FreeBytes(string directory);

    /// <summary>Returns the size of the directory's volume, or null if it is unknown.</summary>
    long? TotalBytes(string directory) => null;

    /// <summary>
    /// Locks the store's lock file, or throws <see cref="DirectoryInUseException"/> with the holder's process ID. Disposing the result
    /// releases the lock. The kernel also releases it when the process exits, so a crash leaves no stale lock.
    /// </summary>
    IDisposable Lock(string path);

    /// <summary>
    /// The I/O method for journal files (mmap, pread and pwrite, or io_uring). May change if opening a file shows that it is unsupported.
    /// </summary>
    Backends.JournalBackendInUse Backend => new(JournalBackend.Positioned);

    /// <summary>Opens an existing journal file of <paramref name="length"/> bytes.</summary>
    Backends.IJournalFile OpenJournalFile(string path, long length);

    /// <summary>
    /// Opens the file that backs the journal's write buffer. Returns null if buffering there would be no faster than writing directly to
    /// the journal.
    /// </summary>
    Backends.IJournalFile? OpenStage(string path, long length) => OpenJournalFile(path, length);
}

/// <summary>The mode for <see cref="IFileSystem.Open"/>.</summary>
internal enum FileOpening
{
    /// <summary>The file must exist.</summary>
    Existing,

    /// <summary>Creates an empty file. Fails if the file exists.</summary>
    New,

    /// <summary>
    /// Like <see cref="New"/>, with direct I/O where available and background writes. For files written once, sequentially.
    /// </summary>
    NewOutput,

    /// <summary>The file must exist and is opened for reading only.</summary>
    ExistingReadOnly,
}

internal static class Leftovers
{
    /// <summary>Deletes a file after a failed operation, on a best-effort basis.</summary>
    public static void DeleteLeftover(this IFileSystem files, string path)
    {
        try
        {
            files.Delete(path);
        }
        catch (StorageException)
        {
            // Ignore the error, so that the caller reports the original failure.
        }
    }
}

/// <summary>
/// A locked directory whose move or deletion can be detected. The result of <see cref="IFileSystem.Lock"/> implements this interface if the
/// file system supports the detection.
/// </summary>
internal interface ILockedDirectory
{
    string Directory { get; }

    /// <summary>True if the directory was moved or deleted. Never blocks on the disk.</summary>
    bool IsGone { get; }
}
