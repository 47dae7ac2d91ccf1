using Microsoft.Win32.SafeHandles;

namespace Walrus.Storage.Files;

/// <summary>Writes whole blocks with O_DIRECT through a separate descriptor, to save CPU time. The data still needs a flush.</summary>
internal sealed class DirectWrites(SafeFileHandle handle) : IDisposable
{
    private bool _isRejected;

    /// <summary>Reopens the file with O_DIRECT. Returns null if that fails.</summary>
    public static DirectWrites? TryOpen(string path) =>
        OperatingSystem.IsLinux()
            && Environment.Is64BitProcess
            && LibC.OpenDirect is { } flags
            && LibC.TryOpen(path, flags, out _) is { } opened ? new DirectWrites(opened) : null;

    /// <summary>
    /// Writes as many whole blocks as the buffer's first <paramref name="count"/> bytes contain, and returns the number of bytes written.
    /// Returns 0 if the position is not block-aligned or the file system rejects direct I/O. The caller writes the rest through the page
    /// cache.
    /// </summary>
    /// <exception cref="IOException">
    /// The disk is full or failed. The error is not translated to a storage exception. The number of bytes written is unknown.
    /// </exception>
    public int Write(long position, AlignedBuffer buffer, int count)
    {
        const int BlockMask = AlignedBuffer.DirectIoBlockBytes - 1;
        int whole = count & ~BlockMask;
        if (_isRejected || whole == 0 || (position & BlockMask) != 0)
        {
            return 0;
        }

        try
        {
            RandomAccess.Write(handle, buffer.Span[..whole], position);
            return whole;
        }
        catch (IOException e) when (FileFaults.Classify(e) is { Code: FileFaults.InvalidArgument } or { Kind: FileFaultKind.NotSupported })
        {
            // The alignment or O_DIRECT itself is unsupported. The caller rewrites the range with buffered I/O.
            _isRejected = true;
            return 0;
        }
    }

    /// <inheritdoc/>
    public void Dispose() => handle.Dispose();
}
