using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace Walrus.Storage.Files;

/// <summary>Reads files without the page cache.</summary>
internal interface IDirectReader
{
    /// <summary>
    /// Fills the buffers in order, from a block-aligned position. Returns the number of bytes read, or null after any error. The caller
    /// then reads through the page cache, which reports the error if it concerns the requested bytes.
    /// </summary>
    int? TryRead(string path, long position, ReadOnlySpan<AlignedBuffer> into);
}

/// <summary>Reads with O_DIRECT. Each read opens its file, which costs less than the I/O and keeps no descriptor.</summary>
[SupportedOSPlatform("linux")]
internal sealed class DirectReads(int openFlags) : IDirectReader
{
    /// <inheritdoc/>
    public unsafe int? TryRead(string path, long position, ReadOnlySpan<AlignedBuffer> into)
    {
        using SafeFileHandle? file = LibC.TryOpen(path, openFlags, out _);
        if (file is null)
        {
            return null;
        }

        LibC.Vector* vectors = stackalloc LibC.Vector[into.Length];
        for (int i = 0; i < into.Length; i++)
        {
            vectors[i] = new LibC.Vector { Start = (byte*)into[i].Address, Length = (nuint)into[i].Span.Length };
        }

        return LibC.ReadVector(file, vectors, into.Length, position) is >= 0 and var read ? (int)read : null;
    }
}
