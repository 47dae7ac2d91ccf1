using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace Walrus.Storage.Files;

/// <summary>An OS file that owns <paramref name="handle"/>. Thread-safe, including disposal.</summary>
internal sealed class OsFile(SafeFileHandle handle, string path) : IFile
{
    /// <summary>Size of each read-ahead request to the kernel.</summary>
    public const int ReadAheadPieceBytes = 1024 * 1024;

    /// <summary>
    /// The size of the writes that zero-fill a journal file. Linux caches a file in pages as large as the write or read-ahead that first
    /// touched them. Every later flush walks a whole page, and /proc/PID/io counts all of it as written.
    /// </summary>
    public const int ZeroBytes = 16 * 1024;

    private volatile bool _cannotProbe;

    /// <inheritdoc/>
    public string Path => path;

    /// <inheritdoc/>
    public long Length
    {
        get
        {
            try
            {
                return RandomAccess.GetLength(handle);
            }
            catch (Exception e) when (FileFaults.IsFault(e))
            {
                throw FileFaults.Translate(e, "read the length of", Path);
            }
        }
    }

    /// <inheritdoc/>
    public bool IsUnlinked => OperatingSystem.IsLinux() && LibC.CountLinks(handle) == 0;

    /// <inheritdoc/>
    public void Allocate(long length)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(length);
        KeepInPlace();
        _ = TryReserve(length);
        try
        {
            // The file system marks preallocated blocks as "unwritten", so the first flush of each block also changes metadata. Writing
            // zeros now avoids that cost later.
            byte[] zeros = new byte[(int)Math.Min(length, ZeroBytes)];
            for (long at = 0; at < length; at += zeros.Length)
            {
                RandomAccess.Write(handle, zeros.AsSpan(0, (int)Math.Min(zeros.Length, length - at)), at);
            }

            if (RandomAccess.GetLength(handle) != length)
            {
                RandomAccess.SetLength(handle, length);
            }
        }
        catch (Exception e) when (FileFaults.IsFault(e))
        {
            throw FileFaults.Translate(e, "allocate", Path);
        }
    }

    /// <inheritdoc/>
    public void Reserve(long length)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(length);
        KeepInPlace();
        if (!TryReserve(length) || Length != length)
        {
            Allocate(length);
        }
    }

    /// <inheritdoc/>
    public int Read(long position, Span<byte> into)
    {
        int done = 0;
        try
        {
            while (done < into.Length)
            {
                int read = RandomAccess.Read(handle, into[done..], position + done);
                if (read == 0)
                {
                    break;
                }

                done += read;
            }
        }
        catch (Exception e) when (FileFaults.IsFault(e))
        {
            throw FileFaults.Translate(e, "read", Path);
        }

        return done;
    }

    /// <inheritdoc/>
    public void Write(long position, ReadOnlySpan<byte> bytes)
    {
        try
        {
            RandomAccess.Write(handle, bytes, position);
        }
        catch (Exception e) when (FileFaults.IsFault(e))
        {
            throw FileFaults.Translate(e, "write", Path);
        }
    }

    /// <inheritdoc/>
    public bool PunchHole(long position, long bytes)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(position);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(bytes);
        if (!OperatingSystem.IsLinux() || !Environment.Is64BitProcess)
        {
            return false;
        }

        return LibC.ErrorOfReserve(handle, LibC.PunchHole, position, bytes) switch
        {
            null => true,
            FileFaults.NotSupported or FileFaults.NoSuchCall => false, // ramfs, NFS before 4.2, some FUSE; kernels without the call.
            int errno => throw FileFaults.FromErrno(errno, "punch a hole into", Path),
        };
    }

    /// <inheritdoc/>
    public void Flush() => FileFlush.Data(handle, Path);

    /// <inheritdoc/>
    public bool IsCached(long position) => !OperatingSystem.IsLinux() || !Environment.Is64BitProcess || ProbeCache(position);

    /// <inheritdoc/>
    public void WillNeed(long position, long bytes)
    {
        if (!OperatingSystem.IsLinux() || !Environment.Is64BitProcess)
        {
            return;
        }

        // The kernel limits how much one posix_fadvise call prefetches, so split the range. Errors are ignored.
        for (long end = position + bytes; position < end; position += ReadAheadPieceBytes)
        {
            _ = LibC.Advise(handle, position, Math.Min(ReadAheadPieceBytes, end - position), LibC.AdviceWillNeed);
        }
    }

    /// <inheritdoc/>
    public void LeaveCache()
    {
        if (OperatingSystem.IsLinux() && Environment.Is64BitProcess)
        {
            _ = LibC.Advise(handle, 0, Length, LibC.AdviceNotNeeded);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => handle.Dispose();

    [SupportedOSPlatform("linux")]
    private unsafe bool ProbeCache(long position)
    {
        if (_cannotProbe)
        {
            return true;
        }

        byte read;
        LibC.Vector into = new() { Start = &read, Length = 1 };
        try
        {
            if (LibC.ReadVector(handle, &into, count: 1, position, LibC.ReadWithoutWaiting) >= 0)
            {
                return true;
            }

            _cannotProbe = Marshal.GetLastPInvokeError() != FileFaults.WouldBlock;
        }
        catch (EntryPointNotFoundException)
        {
            _cannotProbe = true; // musl before 1.2.5.
        }

        return _cannotProbe;
    }

    /// <summary>Disables copy-on-write on btrfs, so that overwrites need no new blocks. Other file systems reject the flag.</summary>
    private void KeepInPlace()
    {
        if (!OperatingSystem.IsLinux() || !Environment.Is64BitProcess)
        {
            return;
        }

        int flags = 0;
        if (LibC.Control(handle, LibC.GetFlags, ref flags) == 0)
        {
            flags |= LibC.OverwrittenInPlace;
            _ = LibC.Control(handle, LibC.SetFlags, ref flags);
        }
    }

    /// <summary>Preallocates with fallocate to detect a full disk early. Returns false if unsupported.</summary>
    private bool TryReserve(long length)
    {
        if (!OperatingSystem.IsLinux() || !Environment.Is64BitProcess || length == 0)
        {
            return false;
        }

        return LibC.ErrorOfReserve(handle, mode: 0, offset: 0, length) switch
        {
            null => true,
            FileFaults.NotSupported => false, // NFS before 4.2 and some FUSE file systems. The caller zero-fills instead.
            int errno => throw FileFaults.FromErrno(errno, "allocate", Path),
        };
    }
}
