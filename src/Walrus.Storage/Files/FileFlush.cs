using Microsoft.Win32.SafeHandles;

namespace Walrus.Storage.Files;

/// <summary>
/// Flushes files and directories to disk. Retries only after EINTR, when the kernel has done nothing. Every other failure throws
/// <see cref="FlushFailedException"/>, after which the same handle must not be flushed again.
/// </summary>
internal static class FileFlush
{
    /// <summary>Flushes the file's data and length.</summary>
    public static void Data(SafeFileHandle file, string path)
    {
        if (!OperatingSystem.IsLinux())
        {
            Portable(file, path);
            return;
        }

        // Call fdatasync directly. .NET's FlushToDisk also flushes the modification time and ignores some errors.
        if (LibC.ErrorOf(file, LibC.FlushData) is { } errno)
        {
            throw FileFaults.FlushFailure(errno, path);
        }
    }

    /// <summary>
    /// Makes file creations, renames and deletions in a directory durable. Does nothing on Windows, because NTFS logs them in order.
    /// </summary>
    public static void Directory(string directory)
    {
        if (OperatingSystem.IsWindows())
        {
            return;
        }

        // O_DIRECTORY is omitted because its value differs between CPU architectures. If the path is a regular file, flushing it is
        // harmless.
        using SafeFileHandle handle =
            LibC.TryOpen(directory, LibC.OpenReadOnly, out int unopened) ?? throw FileFaults.FromErrno(unopened, "open", directory);
        if (!OperatingSystem.IsLinux())
        {
            Portable(handle, directory);
            return;
        }

        // Ignore EINVAL, which means that fsync is unsupported (man 2 fsync). Some FUSE and SMB mounts return it for directories.
        if (LibC.ErrorOf(handle, LibC.Flush) is { } errno and not FileFaults.InvalidArgument)
        {
            throw FileFaults.FlushFailure(errno, directory);
        }
    }

    private static void Portable(SafeFileHandle file, string path)
    {
        try
        {
            RandomAccess.FlushToDisk(file); // F_FULLFSYNC on macOS, FlushFileBuffers on Windows.
        }
        catch (Exception e) when (FileFaults.IsFault(e))
        {
            throw FileFaults.FlushFailure(e, path);
        }
    }
}
