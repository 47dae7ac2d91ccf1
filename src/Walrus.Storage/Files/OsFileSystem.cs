using Microsoft.Win32.SafeHandles;
using Walrus.Storage.Files.Backends;
using Walrus.Storage.Files.Uring;

namespace Walrus.Storage.Files;

/// <summary>
/// The operating system's file system. <paramref name="start"/> is the I/O method (such as mmap or io_uring) to try first for journal
/// files.
/// </summary>
internal sealed class OsFileSystem(JournalBackendInUse start, SharedUring.Create createUring) : IFileSystem
{
    /// <summary>
    /// If the kernel's read-ahead setting for the disk is at least this large, the storage engine disables its own read-ahead.
    /// </summary>
    public const long ReadAheadKernelBytes = 1024 * 1024;

    // Open files with full sharing, so that inspection tools can read them. The store's lock file keeps a second engine out.
    private const FileShare Shared = FileShare.ReadWrite | FileShare.Delete;

    private readonly JournalFileOpener _journals = new(start, new SharedUring(createUring));

    public OsFileSystem(JournalBackend backend)
        : this(new JournalBackendInUse(backend), UringSupport.TryCreate)
    {
    }

    /// <inheritdoc/>
    public JournalBackendInUse Backend => _journals.InUse;

    /// <inheritdoc/>
    public IDirectReader? DirectReader { get; } =
        OperatingSystem.IsLinux() && Environment.Is64BitProcess && LibC.OpenDirectReadOnly is { } flags ? new DirectReads(flags) : null;

    /// <inheritdoc/>
    public void CreateDirectory(string directory)
    {
        Stack<string> missing = new();
        string target = Path.TrimEndingDirectorySeparator(Path.GetFullPath(directory));
        for (string? at = target; at is not null && !Directory.Exists(at); at = Path.GetDirectoryName(at))
        {
            if (File.Exists(at))
            {
                throw FileFaults.FromErrno(FileFaults.NotADirectory, "create", at);
            }

            missing.Push(at);
        }

        foreach (string next in missing)
        {
            // Missing parents get the default mode, because other programs may share them.
            Action<string> create = next == target ? OwnerOnly.CreateDirectory : static parent => Directory.CreateDirectory(parent);
            Guard("create", next, () => create(next));
            FlushParentOrUndo(next);
        }
    }

    /// <inheritdoc/>
    public bool DirectoryExists(string directory) => Directory.Exists(directory);

    /// <inheritdoc/>
    public IReadOnlyList<string> List(string directory) => Guard(
        "list",
        directory,
        () => (IReadOnlyList<string>)Directory.EnumerateFileSystemEntries(directory).Select(path => Path.GetFileName(path)).ToArray());

    /// <inheritdoc/>
    public IFile Open(string path, FileOpening opening)
    {
        var file = new OsFile(OpenHandle(path, opening), path);
        return opening == FileOpening.NewOutput ? new OutputFile(file, DirectWrites.TryOpen(path)) : file;
    }

    /// <inheritdoc/>
    public void Delete(string path)
    {
        try
        {
            SharingRetry.Change(() => File.Delete(path));
        }
        catch (DirectoryNotFoundException)
        {
            // A missing directory means that the file is already gone.
        }
        catch (Exception e) when (FileFaults.IsFault(e))
        {
            throw FileFaults.Translate(e, "delete", path);
        }
    }

    /// <inheritdoc/>
    public void Rename(string from, string to) => Guard("rename", from, () => SharingRetry.Replace(from, to));

    /// <inheritdoc/>
    public void FlushDirectory(string directory) => FileFlush.Directory(directory);

    /// <inheritdoc/>
    public bool WantsReadAhead(string directory) => KernelReadAhead.BytesBelow(directory) < ReadAheadKernelBytes;

    /// <inheritdoc/>
    public long FreeBytes(string directory) => Guard("read the free space of", directory, () => DiskSpace.Of(directory).FreeBytes);

    /// <inheritdoc/>
    public long? TotalBytes(string directory) => Guard("read the volume size of", directory, () => DiskSpace.Of(directory).TotalBytes);

    /// <inheritdoc/>
    public IDisposable Lock(string path) => OsLockFile.Take(path);

    /// <inheritdoc/>
    public IJournalFile OpenJournalFile(string path, long length) =>
        _journals.Open(() => OpenHandle(path, FileOpening.Existing), path, length);

    /// <inheritdoc/>
    public IJournalFile? OpenStage(string path, long length) =>
        _journals.OpenStage(() => OpenHandle(path, FileOpening.Existing), path, length);

    /// <summary>
    /// Flushes the parent of a newly created directory. If the flush fails, deletes the new directory, because a retry would otherwise find
    /// it and assume that it is durable.
    /// </summary>
    private static void FlushParentOrUndo(string made)
    {
        try
        {
            if (Path.GetDirectoryName(made) is { } parent)
            {
                FileFlush.Directory(parent);
            }
        }
        catch (StorageException)
        {
            try
            {
                Directory.Delete(made);
            }
            catch (Exception e) when (FileFaults.IsFault(e))
            {
                // Ignore the cleanup error, so that the flush failure is reported.
            }

            throw;
        }
    }

    private static SafeFileHandle OpenHandle(string path, FileOpening opening) => Guard(
        IsNew(opening) ? "create" : "open",
        path,
        () => SharingRetry.Open(() => File.OpenHandle(
            path,
            IsNew(opening) ? FileMode.CreateNew : FileMode.Open,
            opening == FileOpening.ExistingReadOnly ? FileAccess.Read : FileAccess.ReadWrite,
            Shared)));

    private static bool IsNew(FileOpening opening) => opening is FileOpening.New or FileOpening.NewOutput;

    private static T Guard<T>(string operation, string path, Func<T> call)
    {
        try
        {
            return call();
        }
        catch (Exception e) when (FileFaults.IsFault(e))
        {
            throw FileFaults.Translate(e, operation, path);
        }
    }

    private static void Guard(string operation, string path, Action call) => Guard(operation, path, () =>
    {
        call();
        return true;
    });
}
