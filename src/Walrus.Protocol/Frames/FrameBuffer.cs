using System.Buffers;

namespace Walrus.Protocol;

/// <summary>
/// A pooled, growable buffer that collects frames for one write. <see cref="BeginFrame"/> and <see cref="EndFrame"/> write a frame of
/// unknown length. Not thread-safe.
/// </summary>
internal sealed class FrameBuffer : IBufferWriter<byte>, IDisposable
{
    private const int NoFrame = -1;

    private readonly int _initialBytes;
    private byte[] _bytes;
    private int _frameStart = NoFrame;

    /// <summary>Creates a buffer with an initial capacity, to which <see cref="Clear"/> shrinks it after a large write.</summary>
    public FrameBuffer(int initialBytes)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(initialBytes, FrameWriter.HeaderBytes);
        _initialBytes = initialBytes;
        _bytes = ArrayPool<byte>.Shared.Rent(initialBytes);
    }

    /// <summary>Bytes written since the last <see cref="Clear"/>, an unfinished frame included.</summary>
    public int WrittenBytes { get; private set; }

    /// <summary>The bytes written; valid until the next write, <see cref="Clear"/> or <see cref="Dispose"/>.</summary>
    public ReadOnlyMemory<byte> WrittenMemory => _bytes.AsMemory(0, WrittenBytes);

    /// <summary>Reserves a frame header. Everything written until <see cref="EndFrame"/> is the body.</summary>
    /// <exception cref="InvalidOperationException">A frame is already open: frames do not nest.</exception>
    public void BeginFrame()
    {
        if (_frameStart != NoFrame)
        {
            throw new InvalidOperationException("The previous frame is still open. Call EndFrame before starting another.");
        }

        int start = WrittenBytes;
        GetSpan(FrameWriter.HeaderBytes);
        Advance(FrameWriter.HeaderBytes);
        _frameStart = start;
    }

    /// <summary>Completes the open frame by writing its length into the header that <see cref="BeginFrame"/> reserved.</summary>
    /// <exception cref="InvalidOperationException">No frame is open, or its body is empty.</exception>
    public void EndFrame()
    {
        int bodyBytes = WrittenBytes - _frameStart - FrameWriter.HeaderBytes;
        if (_frameStart == NoFrame || bodyBytes < 1)
        {
            throw new InvalidOperationException("EndFrame requires an open frame with at least one byte in its body.");
        }

        FrameWriter.WriteHeader(_bytes.AsSpan(_frameStart), bodyBytes);
        _frameStart = NoFrame;
    }

    /// <summary>Discards the content, including an open frame, and shrinks an oversized buffer.</summary>
    public void Clear()
    {
        WrittenBytes = 0;
        _frameStart = NoFrame;
        // Shrink only above four times the initial size, so that a steady load does not rent and return a buffer on each write.
        if (_bytes.Length / 4 > _initialBytes)
        {
            ArrayPool<byte>.Shared.Return(_bytes);
            _bytes = ArrayPool<byte>.Shared.Rent(_initialBytes);
        }
    }

    /// <inheritdoc/>
    public void Advance(int count)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(count);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(count, _bytes.Length - WrittenBytes);
        WrittenBytes += count;
    }

    /// <inheritdoc/>
    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        EnsureRoom(sizeHint);
        return _bytes.AsMemory(WrittenBytes);
    }

    /// <inheritdoc/>
    public Span<byte> GetSpan(int sizeHint = 0)
    {
        EnsureRoom(sizeHint);
        return _bytes.AsSpan(WrittenBytes);
    }

    /// <summary>Returns the memory to the pool. A second call does nothing. Do not use the buffer afterwards.</summary>
    public void Dispose()
    {
        byte[] bytes = _bytes;
        _bytes = [];
        WrittenBytes = 0;
        if (bytes.Length > 0)
        {
            ArrayPool<byte>.Shared.Return(bytes);
        }
    }

    private void EnsureRoom(int sizeHint)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(sizeHint);
        int wanted = Math.Max(sizeHint, 1);
        if (_bytes.Length - WrittenBytes >= wanted)
        {
            return;
        }

        byte[] larger =
            ArrayPool<byte>.Shared.Rent(Math.Max(checked(WrittenBytes + wanted), (int)Math.Min(2L * _bytes.Length, Array.MaxLength)));
        _bytes.AsSpan(0, WrittenBytes).CopyTo(larger);
        if (_bytes.Length > 0)
        {
            ArrayPool<byte>.Shared.Return(_bytes);
        }

        _bytes = larger;
    }
}
