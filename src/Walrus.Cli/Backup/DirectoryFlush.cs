using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Walrus.Cli.Backup;

/// <summary>Makes the names in a directory durable. .NET cannot open a directory, so the C library does.</summary>
internal static class DirectoryFlush
{
    private const int ReadOnly = 0;

    /// <summary>Does nothing on Windows, where NTFS logs renames in order.</summary>
    /// <exception cref="BackupException">The write failed.</exception>
    public static void Run(string directory)
    {
        if (OperatingSystem.IsWindows())
        {
            return;
        }

        try
        {
            var descriptor = Open(Encoding.UTF8.GetBytes(directory + '\0'), ReadOnly);
            using var handle = descriptor >= 0
                ? new SafeFileHandle(descriptor, ownsHandle: true)
                : throw new IOException(Marshal.GetLastPInvokeErrorMessage());
            RandomAccess.FlushToDisk(handle);
        }
        catch (IOException exception)
        {
            throw BackupFolder.Unwritable(directory, exception);
        }
    }

    [DllImport("libc", EntryPoint = "open", SetLastError = true)]
    private static extern int Open(byte[] path, int flags);
}
