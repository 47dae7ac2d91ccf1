using Microsoft.Win32.SafeHandles;

namespace Walrus.Storage.Files;

/// <summary>
/// Makes files and directories durable. Only an interrupted call is repeated (the kernel did nothing); every other failure is a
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

        // Avoid FlushToDisk: it also writes the modification time and ignores some errors.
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

        // Without O_DIRECTORY, whose value differs between processors: flushing a plain file here does no harm.
        using SafeFileHandle handle =
            LibC.TryOpen(directory, LibC.OpenReadOnly, out int unopened) ?? throw FileFaults.FromErrno(unopened, "open", directory);
        if (!OperatingSystem.IsLinux())
        {
            Portable(handle, directory);
            return;
        }

        // EINVAL is "a special file which does not support synchronization" (man 2 fsync): directories of some FUSE and SMB mounts.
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
