namespace Walrus.Storage.Files;

/// <summary>
/// A region that is divided into buffers for direct I/O. On Linux it requests transparent huge pages. A request needs one descriptor in the
/// disk's queue for each physically contiguous range, so 1 MiB of small pages can fill that queue and delay journal flushes.
/// Pages use memory only once they are touched. Has no finalizer, because it must not be freed while I/O is in flight. Not thread-safe.
/// </summary>
internal sealed class DirectIoMemory : IDisposable
{
    private const int HugePageBytes = 2 * 1024 * 1024;

    private readonly int _bytes;
    private readonly nint _start;
    private readonly List<AlignedBuffer> _buffers = [];
    private nint _mapping;
    private int _taken;

    public DirectIoMemory(int bytes)
    {
        _bytes = bytes;

        // Memory from malloc may have small pages already.
        if (OperatingSystem.IsLinux() && Environment.Is64BitProcess && LibC.MapAnonymous(MappedBytes) is var mapping and not -1)
        {
            _mapping = mapping;
            _start = (mapping + HugePageBytes - 1) & -HugePageBytes;
            _ = LibC.AdviseMemory(_start, (nuint)bytes, LibC.AdviceHugePages); // Small pages work too.
        }
    }

    private nuint MappedBytes => (nuint)_bytes + HugePageBytes;

    /// <summary>Returns the next unused part. <paramref name="bytes"/> must be a multiple of the direct I/O block size.</summary>
    public AlignedBuffer Take(int bytes)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(bytes, _bytes - _taken);
        _buffers.Add(_mapping == 0 ? new AlignedBuffer(bytes) : new AlignedBuffer(_start + _taken, bytes));
        _taken += bytes;
        return _buffers[^1];
    }

    /// <summary>Frees the region, and disposes its buffers.</summary>
    public void Dispose()
    {
        _buffers.ForEach(static buffer => buffer.Dispose());
        if (OperatingSystem.IsLinux() && _mapping != 0)
        {
            _ = LibC.Unmap(_mapping, MappedBytes);
            _mapping = 0;
        }
    }
}
