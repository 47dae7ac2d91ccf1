using Microsoft.Win32.SafeHandles;

namespace Walrus.Storage.Files;

/// <summary>
/// Calls <see cref="DiskFlush"/> for the storage engine. Every failure throws
/// <see cref="FlushFailedException"/>, after which the same handle must not be flushed again.
/// </summary>
internal static class FileFlush
{
    /// <summary>Flushes the file's data and length.</summary>
    public static void Data(SafeFileHandle file, string path) => Run(DiskFlush.File, file, path);

    /// <summary>
    /// Makes file creations, renames and deletions in a directory durable. Windows needs no flush, because NTFS logs them in order.
    /// </summary>
    public static void Directory(string directory)
    {
        if (OperatingSystem.IsWindows())
        {
            if (!System.IO.Directory.Exists(directory))
            {
                throw FileFaults.Translate(new DirectoryNotFoundException(), "open", directory);
            }

            return;
        }

        // O_DIRECTORY is omitted because its value differs between CPU architectures. If the path is a regular file, flushing it is
        // harmless.
        using SafeFileHandle handle =
            LibC.TryOpen(directory, LibC.OpenReadOnly, out int unopened) ?? throw FileFaults.FromErrno(unopened, "open", directory);
        Run(DiskFlush.Directory, handle, directory);
    }

    private static void Run(Action<SafeFileHandle, string> flush, SafeFileHandle file, string path)
    {
        try
        {
            flush(file, path);
        }
        catch (Exception e) when (FileFaults.IsFault(e))
        {
            throw FileFaults.FlushFailure(e, path);
        }
    }
}
