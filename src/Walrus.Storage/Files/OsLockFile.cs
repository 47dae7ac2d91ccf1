using System.Buffers.Text;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Walrus.Storage.Files;

/// <summary>
/// An exclusive file lock that allows one engine per directory. The kernel releases it when the process exits. The lock file is never
/// deleted, because one process could then lock a new file while another still waits on the old one. The file contains the last holder's
/// process ID as text.
/// </summary>
internal sealed class OsLockFile : IDisposable, ILockedDirectory
{
    /// <summary>The process id is padded to a fixed size, so rewriting it needs no new block on a full disk.</summary>
    private const int RecordBytes = 16;

    private readonly SafeFileHandle _handle;

    private readonly string? _place;

    private OsLockFile(SafeFileHandle handle, string path)
    {
        _handle = handle;
        Directory = Path.GetDirectoryName(path) ?? path;
        _place = Place();
    }

    /// <inheritdoc/>
    public string Directory { get; }

    /// <inheritdoc/>
    public bool IsGone => _place is not null && Place() is { } now && now != _place;

    /// <summary>
    /// Takes the lock. Throws <see cref="DirectoryInUseException"/> if another process, or another engine in this process, holds it.
    /// </summary>
    public static OsLockFile Take(string path)
    {
        SafeFileHandle handle;
        try
        {
            // On Unix, .NET implements FileShare.None as flock(LOCK_EX | LOCK_NB). On Windows, FileShare.Read excludes other writers, but
            // lets a process that fails to get the lock read the holder's process id.
            FileShare share = OperatingSystem.IsWindows() ? FileShare.Read : FileShare.None;
            handle = SharingRetry.Open(() => File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, share));
        }
        catch (Exception e) when (FileFaults.IsFault(e))
        {
            throw FileFaults.Classify(e).Kind == FileFaultKind.InUse
                ? new DirectoryInUseException(path, ReadHolder(path))
                : FileFaults.Translate(e, "lock", path);
        }

        try
        {
            EnsureLocked(handle, path);
            RecordHolder(handle, path);
            return new OsLockFile(handle, path);
        }
        catch
        {
            handle.Dispose();
            throw;
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _handle.Dispose();

    /// <summary>
    /// Returns the lock file's current path from /proc, or null if it is unavailable. The path changes if the file or its directory is
    /// moved or deleted.
    /// </summary>
    private string? Place()
    {
        if (!OperatingSystem.IsLinux())
        {
            return null;
        }

        bool isHeld = false;
        try
        {
            _handle.DangerousAddRef(ref isHeld);
            return new FileInfo($"/proc/self/fd/{_handle.DangerousGetHandle()}").LinkTarget;
        }
        catch (Exception e) when (e is ObjectDisposedException || FileFaults.IsFault(e))
        {
            return null;
        }
        finally
        {
            if (isHeld)
            {
                _handle.DangerousRelease();
            }
        }
    }

    /// <summary>
    /// Calls flock explicitly, because .NET silently skips locking if it is unsupported or DOTNET_SYSTEM_IO_DISABLEFILELOCKING is set.
    /// </summary>
    private static void EnsureLocked(SafeFileHandle handle, string path)
    {
        if (!OperatingSystem.IsWindows() && LibC.ErrorOfLock(handle, LibC.LockExclusive | LibC.LockNonBlocking) is { } errno)
        {
            throw FileFaults.ClassifyErrno(errno).Kind == FileFaultKind.InUse
                ? new DirectoryInUseException(path, ReadHolder(path))
                : FileFaults.FromErrno(errno, "lock", path);
        }
    }

    private static void RecordHolder(SafeFileHandle handle, string path)
    {
        Span<byte> record = stackalloc byte[RecordBytes];
        record.Fill((byte)' ');
        record[^1] = (byte)'\n';
        Utf8Formatter.TryFormat(Environment.ProcessId, record, out _);
        try
        {
            RandomAccess.Write(handle, record, 0);
        }
        catch (Exception e) when (FileFaults.IsFault(e))
        {
            // Ignore a full disk, which can fail even an overwrite on a copy-on-write volume. The process ID is used only in error
            // messages.
            if (FileFaults.Translate(e, "write", path) is var fault and not DiskFullException)
            {
                throw fault;
            }
        }
    }

    /// <summary>Returns the lock holder's process id, or null if it cannot be read.</summary>
    internal static int? ReadHolder(string path)
    {
        try
        {
            using SafeFileHandle handle = OpenForReading(path);
            Span<byte> record = stackalloc byte[RecordBytes];
            int read = handle.IsInvalid ? 0 : RandomAccess.Read(handle, record, 0);
            return int.TryParse(Encoding.ASCII.GetString(record[..read]), out int id) && id > 0 ? id : null;
        }
        catch (Exception e) when (FileFaults.IsFault(e))
        {
            return null;
        }
    }

    private static SafeFileHandle OpenForReading(string path) =>
        OperatingSystem.IsWindows()
            ? File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite)
            : new SafeFileHandle(LibC.Open(path, LibC.OpenReadOnly), ownsHandle: true); // .NET's open would want a shared lock, and fail.
}
