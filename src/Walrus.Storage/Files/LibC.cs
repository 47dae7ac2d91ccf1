using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace Walrus.Storage.Files;

/// <summary>
/// The few calls that .NET does not offer. Each returns -1 and leaves errno in <see cref="Marshal.GetLastPInvokeError"/> on failure.
/// Never called on Windows. Lengths are off_t of 64 bits, which only 64-bit processes have for sure.
/// </summary>
[UnsupportedOSPlatform("windows")]
internal static partial class LibC
{
    /// <summary>flock: exclusive (man 2 flock).</summary>
    public const int LockExclusive = 2;

    /// <summary>flock: fail with EWOULDBLOCK instead of waiting.</summary>
    public const int LockNonBlocking = 4;

    /// <summary>posix_fadvise: begin to read these bytes into the page cache.</summary>
    public const int AdviceWillNeed = 3;

    /// <summary>preadv2: RWF_NOWAIT.</summary>
    public const int ReadWithoutWaiting = 8;

    /// <summary>O_RDONLY with O_CLOEXEC, so that no child process keeps the descriptor.</summary>
    public static int OpenReadOnly => OperatingSystem.IsLinux() ? 0x80000 : 0x1000000;

    /// <summary>fallocate: FALLOC_FL_PUNCH_HOLE with FALLOC_FL_KEEP_SIZE, which it needs.</summary>
    public const int PunchHole = 3;

    /// <summary>
    /// O_RDWR, O_DIRECT and O_CLOEXEC for Linux on this processor (O_DIRECT differs: asm/fcntl.h), or null where its value is not known
    /// here.
    /// </summary>
    public static int? OpenDirect => RuntimeInformation.ProcessArchitecture switch
    {
        Architecture.X64 or Architecture.X86 or Architecture.S390x or Architecture.LoongArch64 or Architecture.RiscV64 => 0x80002 | 0x4000,
        Architecture.Arm64 or Architecture.Arm or Architecture.Armv6 => 0x80002 | 0x10000,
        Architecture.Ppc64le => 0x80002 | 0x20000,
        _ => null,
    };

    /// <summary>Invokes a libc call, retrying on EINTR. Returns errno, or null on success.</summary>
    public static int? ErrorOf<T>(T with, Func<T, int> call)
    {
        while (call(with) < 0)
        {
            if (Marshal.GetLastPInvokeError() is var errno and not FileFaults.Interrupted)
            {
                return errno;
            }
        }

        return null;
    }

    /// <summary>Calls fallocate, retrying on EINTR.</summary>
    [SupportedOSPlatform("linux")]
    public static int? ErrorOfReserve(SafeFileHandle file, int mode, long offset, long length) =>
        ErrorOf(file, handle => Reserve(handle, mode, offset, length));

    /// <summary>Calls flock, retrying on EINTR.</summary>
    public static int? ErrorOfLock(SafeFileHandle file, int operation) => ErrorOf(file, handle => Lock(handle, operation));

    /// <summary>Calls open(2), retrying on EINTR. On failure, returns null and sets <paramref name="errno"/>.</summary>
    public static SafeFileHandle? TryOpen(string path, int flags, out int errno)
    {
        int descriptor = -1;
        errno = ErrorOf(path, name => descriptor = Open(name, flags)) ?? 0;
        return descriptor < 0 ? null : new SafeFileHandle(descriptor, ownsHandle: true);
    }

    /// <summary>fdatasync(2). Flushes a file's data, and the metadata needed to read that data, such as the file length.</summary>
    [LibraryImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    [SupportedOSPlatform("linux")]
    public static partial int FlushData(SafeFileHandle file);

    /// <summary>fsync(2). For a directory, flushes the directory entries.</summary>
    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    [SupportedOSPlatform("linux")]
    public static partial int Flush(SafeFileHandle file);

    /// <summary>fallocate(2). With mode 0, allocates blocks without writing them, or fails as a whole with ENOSPC.</summary>
    [LibraryImport("libc", EntryPoint = "fallocate", SetLastError = true)]
    [SupportedOSPlatform("linux")]
    public static partial int Reserve(SafeFileHandle file, int mode, long offset, long length);

    /// <summary>man 2 posix_fadvise; returns the error instead of setting errno.</summary>
    [LibraryImport("libc", EntryPoint = "posix_fadvise")]
    [SupportedOSPlatform("linux")]
    public static partial int Advise(SafeFileHandle file, long offset, long length, int advice);

    /// <summary>POSIX_FADV_DONTNEED: evict clean pages from the page cache.</summary>
    public const int AdviceNotNeeded = 4;

    /// <summary>SYNC_FILE_RANGE_WAIT_BEFORE: makes sync_file_range wait for writeback that has already started.</summary>
    public const uint WaitForWrites = 1;

    /// <summary>SYNC_FILE_RANGE_WRITE: makes sync_file_range start writeback of dirty pages.</summary>
    public const uint StartWrites = 2;

    /// <summary>sync_file_range(2). Tells the kernel when to write back pages, but does not make them durable.</summary>
    [LibraryImport("libc", EntryPoint = "sync_file_range", SetLastError = true)]
    [SupportedOSPlatform("linux")]
    public static partial int WriteRange(SafeFileHandle file, long offset, long length, uint flags);

    /// <summary>man 2 preadv2: with <see cref="ReadWithoutWaiting"/> it reads what is in the page cache, or fails with EAGAIN.</summary>
    [LibraryImport("libc", EntryPoint = "preadv2", SetLastError = true)]
    [SupportedOSPlatform("linux")]
    public static unsafe partial nint ReadVector(SafeFileHandle file, Vector* into, int count, long offset, int flags);

    /// <summary>
    /// flock(2). The lock belongs to the open file, so it also excludes other handles in this process. It is released when the process
    /// exits.
    /// </summary>
    [LibraryImport("libc", EntryPoint = "flock", SetLastError = true)]
    public static partial int Lock(SafeFileHandle file, int operation);

    /// <summary>
    /// open(2) without the variadic third argument, so it cannot create files. Unlike .NET's file APIs, it can open directories and takes
    /// no lock.
    /// </summary>
    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int Open(string path, int flags);

    /// <summary>ioctl FS_IOC_GETFLAGS and FS_IOC_SETFLAGS on 64-bit systems, for flags of 4 bytes (linux/fs.h).</summary>
    public const uint GetFlags = 0x80086601;

    /// <summary>The ioctl request FS_IOC_SETFLAGS on 64-bit systems, which sets a file's attribute flags.</summary>
    public const uint SetFlags = 0x40086602;

    /// <summary>FS_NOCOW_FL: disables copy-on-write. Can be set only on an empty file.</summary>
    public const int OverwrittenInPlace = 0x00800000;

    /// <summary>man 2 statfs. The first field of the result is the file system type.</summary>
    [LibraryImport("libc", EntryPoint = "statfs", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    [SupportedOSPlatform("linux")]
    public static unsafe partial int VolumeFacts(string path, byte* into);

    /// <summary>A buffer size that fits struct statfs on every platform.</summary>
    public const int VolumeFactsBytes = 512;

    /// <summary>man 2 ioctl with a pointer.</summary>
    [LibraryImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    [SupportedOSPlatform("linux")]
    public static partial int Control(SafeFileHandle file, nuint request, ref int flags);

    /// <summary>ioctl FICLONE (man 2 ioctl_ficlone): <paramref name="into"/> shares all blocks of <paramref name="from"/>.</summary>
    [LibraryImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    [SupportedOSPlatform("linux")]
    public static partial int ShareBlocks(SafeFileHandle into, nuint request, SafeFileHandle from);

    /// <summary>The ioctl request FICLONE, passed to <see cref="ShareBlocks"/>.</summary>
    public const uint ShareBlocksRequest = 0x40049409;

    /// <summary>struct iovec.</summary>
    [StructLayout(LayoutKind.Sequential)]
    internal unsafe struct Vector
    {
        public byte* Start;
        public nuint Length;
    }
}
