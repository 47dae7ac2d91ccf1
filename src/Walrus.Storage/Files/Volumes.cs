using System.Collections.Immutable;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Walrus.Storage.Files;

/// <summary>Detects network and copy-on-write file systems.</summary>
internal static class Volumes
{
    private const long Fuse = 0x65735546;
    private const long Overlay = 0x794C7630;

    /// <summary>Magic numbers of copy-on-write file systems: btrfs, XFS (with reflinks), ZFS, bcachefs, F2FS and NILFS2.</summary>
    private static readonly ImmutableArray<long> CopyOnWriteTypes =
        [0x9123683E, 0x58465342, 0x2FC12FC1, 0xCA451A4E, 0xF2F52010, 0x3434];

    /// <summary>True if the path is known to be on a network or FUSE file system.</summary>
    public static bool IsNetwork(string path)
    {
        try
        {
            return new DriveInfo(Path.GetFullPath(path)).DriveType == DriveType.Network || TypeOf(path) == Fuse;
        }
        catch (ArgumentException)
        {
            return OperatingSystem.IsWindows(); // DriveInfo rejects UNC paths, which are network shares.
        }
        catch (Exception e) when (FileFaults.IsFault(e))
        {
            return false;
        }
    }

    /// <summary>True if the file is known to be on a copy-on-write file system, where overwrites can fail with ENOSPC.</summary>
    public static bool CopiesOnWrite(string file) =>
        TypeOf(file) is { } type && (CopyOnWriteTypes.Contains(type) || (type == Overlay && SharesBlocks(file)));

    /// <summary>
    /// True if the file system beneath overlayfs supports reflinks. Tests this by cloning the file onto itself, which changes nothing. Both
    /// success and EINVAL mean that reflinks are supported.
    /// </summary>
    private static bool SharesBlocks(string file)
    {
        try
        {
            using SafeFileHandle handle =
                File.OpenHandle(file, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
            return OperatingSystem.IsLinux()
                && (LibC.ShareBlocks(handle, LibC.ShareBlocksRequest, handle) == 0
                    || Marshal.GetLastPInvokeError() == FileFaults.InvalidArgument);
        }
        catch (Exception e) when (FileFaults.IsFault(e))
        {
            return false;
        }
    }

    private static unsafe long? TypeOf(string path)
    {
        if (!OperatingSystem.IsLinux() || !Environment.Is64BitProcess)
        {
            return null;
        }

        byte* facts = stackalloc byte[LibC.VolumeFactsBytes];
        return LibC.VolumeFacts(path, facts) == 0 ? *(long*)facts : null;
    }
}
