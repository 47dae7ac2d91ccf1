using System.Runtime.InteropServices;

namespace Walrus.Storage.Files;

/// <summary>
/// Bytes outside of the managed heap, at a multiple of <see cref="Limits.DirectIoBlockBytes"/>: the kernel may read them while the garbage collector runs.
/// There is no finalizer on purpose: only the owner frees it, once no I/O is in flight.
/// </summary>
/// <param name="bytes">How many. Their content is undefined.</param>
internal sealed unsafe class AlignedBuffer(int bytes) : IDisposable
{
    private byte* _start = (byte*)NativeMemory.AlignedAlloc((nuint)bytes, Limits.DirectIoBlockBytes);

    /// <summary>All of it; not to be used after <see cref="Dispose"/>.</summary>
    public Span<byte> Span
    {
        get
        {
            ObjectDisposedException.ThrowIf(_start is null, this);
            return new Span<byte>(_start, bytes);
        }
    }

    /// <summary>Where it begins, for calls that take an address.</summary>
    public nint Address => (nint)_start;

    /// <summary>Frees it. Twice does no harm.</summary>
    public void Dispose()
    {
        NativeMemory.AlignedFree(_start);
        _start = null;
    }
}
