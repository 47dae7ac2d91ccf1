using System.Runtime.InteropServices;

namespace Walrus.Storage;

/// <summary>The size of the volume that holds a store, and the free space that the store can use on it.</summary>
public readonly partial record struct DiskSpace(long TotalBytes, long FreeBytes)
{
    /// <summary>Measures the volume that holds a directory.</summary>
    /// <exception cref="IOException">The directory does not exist, or the volume cannot be queried.</exception>
    /// <exception cref="UnauthorizedAccessException">This account cannot access the directory.</exception>
    public static DiskSpace Of(string directory)
    {
        string path = Path.GetFullPath(directory);
        if (!OperatingSystem.IsWindows())
        {
            DriveInfo volume = new(path);
            return new DiskSpace(volume.TotalSize, volume.AvailableFreeSpace);
        }

        // DriveInfo knows only drive letters on Windows, so it would miss network shares and volumes that are mounted in a folder.
        if (GetDiskFreeSpace(ToWin32Path(path), out long free, out long total, out _))
        {
            return new DiskSpace(total, free);
        }

        int error = Marshal.GetHRForLastWin32Error(); // Formatting the message overwrites the last error.
        throw new IOException(Marshal.GetLastPInvokeErrorMessage(), error);
    }

    /// <summary>Adds the prefix that allows long paths, and the final separator that a network share needs.</summary>
    private static string ToWin32Path(string path) => (path.TrimEnd('\\') + '\\') switch
    {
        ['\\', '\\', '?' or '.', '\\', ..] device => device,
        ['\\', '\\', .. string share] => @"\\?\UNC\" + share,
        string local => @"\\?\" + local,
    };

    [LibraryImport("kernel32", EntryPoint = "GetDiskFreeSpaceExW", SetLastError = true, StringMarshalling = StringMarshalling.Utf16)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool GetDiskFreeSpace(string directory, out long availableBytes, out long totalBytes, out long freeBytes);
}
