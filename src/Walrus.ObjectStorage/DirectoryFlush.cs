using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Walrus.ObjectStorage;

/// <summary>
/// Calls fsync on a directory, so that file creations and renames survive a power loss. Uses libc, because .NET cannot open a directory.
/// </summary>
internal static class DirectoryFlush
{
    private const int ReadOnly = 0;

    /// <summary>Flushes the directory to disk. Does nothing on Windows, where NTFS logs renames in order.</summary>
    /// <exception cref="IOException">The write failed.</exception>
    public static void Run(string directory)
    {
        if (OperatingSystem.IsWindows())
        {
            return;
        }

        int descriptor = Open(Encoding.UTF8.GetBytes(directory + '\0'), ReadOnly);
        using SafeFileHandle handle = descriptor >= 0
            ? new SafeFileHandle(descriptor, ownsHandle: true)
            : throw new IOException(Marshal.GetLastPInvokeErrorMessage());
        RandomAccess.FlushToDisk(handle);
    }

    [DllImport("libc", EntryPoint = "open", SetLastError = true)]
    private static extern int Open(byte[] path, int flags);
}
