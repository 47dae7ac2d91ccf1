using System.Runtime.InteropServices;

namespace Walrus.Storage.Files;

/// <summary>
/// Uninitialized native memory aligned for direct I/O. Has no finalizer, because it must not be freed while I/O is in flight.
/// </summary>
internal sealed unsafe class AlignedBuffer(nint address, int bytes) : IDisposable
{
    /// <summary>Alignment of buffers, positions and lengths for direct I/O.</summary>
    public const int DirectIoBlockBytes = 4096;

    private readonly bool _ownsMemory;
    private byte* _start = (byte*)address;

    /// <summary>Allocates memory that the buffer owns.</summary>
    public AlignedBuffer(int bytes)
        : this((nint)NativeMemory.AlignedAlloc((nuint)bytes, DirectIoBlockBytes), bytes) => _ownsMemory = true;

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
        if (_ownsMemory)
        {
            NativeMemory.AlignedFree(_start);
        }

        _start = null;
    }
}
