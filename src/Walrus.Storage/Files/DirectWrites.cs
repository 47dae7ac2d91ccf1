using Microsoft.Win32.SafeHandles;

namespace Walrus.Storage.Files;

/// <summary>Writes whole blocks with O_DIRECT through a separate descriptor, to save CPU time. The data still needs a flush.</summary>
internal sealed class DirectWrites(SafeFileHandle handle) : IDisposable
{
    private bool _isRefused;

    /// <summary>Reopens the file with O_DIRECT. Returns null if that fails.</summary>
    public static DirectWrites? TryOpen(string path) =>
        OperatingSystem.IsLinux()
            && Environment.Is64BitProcess
            && LibC.OpenDirect is { } flags
            && LibC.TryOpen(path, flags, out _) is { } opened ? new DirectWrites(opened) : null;

    /// <summary>
    /// Writes the leading whole blocks of the buffer's first <paramref name="count"/> bytes and returns how many bytes they were: 0 where
    /// the position is not at a block, or the file system refuses. The caller writes the rest through the page cache.
    /// </summary>
    /// <exception cref="IOException">The disk is full or failed; untranslated. How much was written is not known.</exception>
    public int Write(long position, AlignedBuffer buffer, int count)
    {
        const int BlockMask = Limits.DirectIoBlockBytes - 1;
        int whole = count & ~BlockMask;
        if (_isRefused || whole == 0 || (position & BlockMask) != 0)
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
            _isRefused = true;
            return 0;
        }
    }

    /// <inheritdoc/>
    public void Dispose() => handle.Dispose();
}
