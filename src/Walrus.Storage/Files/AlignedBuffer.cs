using System.Runtime.InteropServices;

namespace Walrus.Storage.Files;

/// <summary>
/// Uninitialized native memory aligned for direct I/O. Has no finalizer, because it must not be freed while I/O is in flight.
/// </summary>
internal sealed unsafe class AlignedBuffer(int bytes) : IDisposable
{
    private byte* _start = (byte*)NativeMemory.AlignedAlloc((nuint)bytes, Limits.DirectIoBlockBytes);

    public Span<byte> Span
    {
        get
        {
            ObjectDisposedException.ThrowIf(_start is null, this);
            return new Span<byte>(_start, bytes);
        }
    }

    public nint Address => (nint)_start;

    public void Dispose()
    {
        NativeMemory.AlignedFree(_start);
        _start = null;
    }
}
