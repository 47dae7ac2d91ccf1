using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

// The broker and the CLI see the internals of both projects that compile this file.
#if OBJECT_STORAGE
namespace Walrus.ObjectStorage.Files;
#else
namespace Walrus;
#endif

/// <summary>
/// Flushes files and directories to disk. A failure throws an <see cref="IOException"/> whose <see cref="Exception.HResult"/> has the OS
/// error code, whereas .NET's own flush methods ignore errors such as EIO. Never retry a failed flush: the data may have been discarded.
/// </summary>
/// <remarks>Walrus.Storage and Walrus.ObjectStorage both compile this file, because their only common reference does no I/O.</remarks>
internal static class DiskFlush
{
    private const int NotFound = 2; // ENOENT
    private const int Interrupted = 4; // EINTR
    private const int AccessDenied = 13; // EACCES
    private const int InvalidArgument = 22; // EINVAL
    private const int UnknownControl = 25; // ENOTTY
    private const int MacNotSupported = 45; // ENOTSUP
    private const int MacFullSync = 51; // F_FULLFSYNC

    /// <summary>O_RDONLY with O_CLOEXEC.</summary>
    private static int ReadOnly => OperatingSystem.IsLinux() ? 0x80000 : 0x1000000;

    /// <summary>Flushes the stream's buffer, and then the file's data and length.</summary>
    public static void File(FileStream stream)
    {
        stream.Flush();
        File(stream.SafeFileHandle, stream.Name);
    }

    /// <summary>Flushes the file's data and length.</summary>
    public static void File(SafeFileHandle file, string path)
    {
        if (OperatingSystem.IsWindows())
        {
            if (!FlushFileBuffers(file))
            {
                throw Failure(Marshal.GetLastPInvokeError(), path);
            }
        }
        else if ((OperatingSystem.IsLinux() ? ErrorOf(file, SyncData) : ErrorOfFullSync(file)) is { } errno)
        {
            throw Failure(errno, path);
        }
    }

    /// <summary>Makes file creations, renames and deletions in an open directory durable. Unix only.</summary>
    public static void Directory(SafeFileHandle directory, string path)
    {
        // Some FUSE and SMB mounts do not support fsync on directories.
        if (ErrorOfFullSync(directory) is { } errno and not (InvalidArgument or MacNotSupported))
        {
            throw Failure(errno, path);
        }
    }

    /// <summary>
    /// Makes the creation, renaming or deletion of <paramref name="path"/> durable. Does nothing on Windows, where NTFS logs these in
    /// order, or in a write-only directory, which cannot be flushed.
    /// </summary>
    public static void ParentOf(string path)
    {
        if (OperatingSystem.IsWindows() || Path.GetDirectoryName(Path.GetFullPath(path)) is not { } parent)
        {
            return;
        }

        int descriptor = -1;
        switch (ErrorOf(Encoding.UTF8.GetBytes(parent + '\0'), name => descriptor = Open(name, ReadOnly)))
        {
            case AccessDenied:
                return;
            case NotFound:
                throw new DirectoryNotFoundException($"cannot flush {parent}: the directory does not exist");
            case { } errno:
                throw Failure(errno, parent);
        }

        using SafeFileHandle handle = new(descriptor, ownsHandle: true);
        Directory(handle, parent);
    }

    private static int? ErrorOfFullSync(SafeFileHandle file)
    {
        if (!OperatingSystem.IsMacOS())
        {
            return ErrorOf(file, Sync);
        }

        // On macOS, fsync leaves the data in the drive's cache. Use it only on file systems without F_FULLFSYNC.
        int? errno = ErrorOf(file, static handle => Control(handle, MacFullSync));
        return errno is MacNotSupported or InvalidArgument or UnknownControl ? ErrorOf(file, Sync) : errno;
    }

    /// <summary>Returns errno, or null on success. Retries only after EINTR.</summary>
    private static int? ErrorOf<T>(T argument, Func<T, int> call)
    {
        while (call(argument) < 0)
        {
            if (Marshal.GetLastPInvokeError() is var errno and not Interrupted)
            {
                return errno;
            }
        }

        return null;
    }

    private static IOException Failure(int code, string path) => new(
        $"cannot flush {path}: {Marshal.GetPInvokeErrorMessage(code)}",
        OperatingSystem.IsWindows() ? unchecked((int)0x80070000) | code : code);

    [DllImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    private static extern int SyncData(SafeFileHandle file);

    [DllImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static extern int Sync(SafeFileHandle file);

    [DllImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static extern int Control(SafeFileHandle file, int command);

    [DllImport("libc", EntryPoint = "open", SetLastError = true)]
    private static extern int Open(byte[] path, int flags);

    [DllImport("kernel32", SetLastError = true)]
    private static extern bool FlushFileBuffers(SafeFileHandle file);
}
