using System.Collections.Immutable;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Walrus.Storage.Files;

/// <summary>What there is to know about the volume of a path.</summary>
internal static class Volumes
{
    private const long Fuse = 0x65735546;
    private const long Overlay = 0x794C7630;

    /// <summary>
    /// File systems that may write what is overwritten to another place, and so may lack room for it: btrfs, XFS (after a copy by reference), ZFS, bcachefs,
    /// F2FS, NILFS2 (linux/magic.h).
    /// </summary>
    private static readonly ImmutableArray<long> _copying = [0x9123683E, 0x58465342, 0x2FC12FC1, 0xCA451A4E, 0xF2F52010, 0x3434];

    /// <summary>
    /// Whether the volume is another machine's, as far as the system tells (NFS, SMB and the like), or a program's, behind which anything may be. False when it
    /// does not.
    /// </summary>
    public static bool IsNetwork(string path)
    {
        try
        {
            return new DriveInfo(Path.GetFullPath(path)).DriveType == DriveType.Network || TypeOf(path) == Fuse;
        }
        catch (ArgumentException)
        {
            return OperatingSystem.IsWindows(); // A UNC path has no drive, and is a share.
        }
        catch (Exception e) when (FileFaults.IsFault(e))
        {
            return false;
        }
    }

    /// <summary>
    /// Whether overwriting <paramref name="file"/> may need other blocks than it has, and fail on a full volume. False when the system does not tell.
    /// </summary>
    public static bool CopiesOnWrite(string file) => TypeOf(file) is { } type && (_copying.Contains(type) || (type == Overlay && SharesBlocks(file)));

    /// <summary>
    /// Whether the file system below an overlay, which does not say its name, lets files share blocks: then it copies what is overwritten. It is asked to let a
    /// file share with itself, which it refuses as nonsense where it knows how, and as unknown where it does not; nothing changes either way.
    /// </summary>
    private static bool SharesBlocks(string file)
    {
        try
        {
            using SafeFileHandle handle = File.OpenHandle(file, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
            return OperatingSystem.IsLinux() && (LibC.ShareBlocks(handle, LibC.ShareBlocksRequest, handle) == 0 || Marshal.GetLastPInvokeError() == FileFaults.InvalidArgument);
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
