using System.Buffers;
using System.Buffers.Binary;

namespace Walrus.Protocol;

/// <summary>The result of a <see cref="FrameReader"/> read.</summary>
internal enum FrameReadStatus
{
    /// <summary>No complete frame is buffered. Call again with more bytes.</summary>
    NeedMore,

    /// <summary>A complete frame was read. Its body is never empty.</summary>
    Frame,

    /// <summary>The declared length is 0 or above the limit. Respond with an error and keep reading: the reader skips the body.</summary>
    InvalidLength,

    /// <summary>
    /// The declared length exceeds 64 MiB. Respond with an error and close the connection.
    /// </summary>
    Fatal,
}

/// <summary>
/// Splits a byte stream into frames: <c>[u32 little-endian: length][length bytes]</c>. Performs no I/O, copying or allocation. Not
/// thread-safe.
/// </summary>
/// <remarks>The caller never needs to buffer more than <c>frameBytesMax</c> plus one header.</remarks>
internal sealed class FrameReader
{
    private readonly int _frameBytesMax;
    private long _bytesToDrop;
    private bool _isFatal;

    /// <summary>Creates a reader for a new stream.</summary>
    /// <param name="frameBytesMax">The maximum body length in bytes, from 1 to 64 MiB.</param>
    public FrameReader(int frameBytesMax)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(frameBytesMax, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(frameBytesMax, FrameLimits.DroppedFrameBytesMax);
        _frameBytesMax = frameBytesMax;
    }

    /// <summary>True if the last read ended inside a frame. The broker applies its idle timeout only in this state.</summary>
    public bool IsMidFrame { get; private set; }

    /// <summary>
    /// The declared length of the rejected frame, after <see cref="FrameReadStatus.InvalidLength"/> or <see cref="FrameReadStatus.Fatal"/>.
    /// </summary>
    public uint RefusedLength { get; private set; }

    /// <summary>
    /// After <see cref="FrameReadStatus.NeedMore"/>, the bytes missing from the current header or body. A hint for buffer sizes.
    /// </summary>
    public long BytesMissing { get; private set; } = FrameWriter.HeaderBytes;

    /// <summary>Reads the next frame and advances the buffer.</summary>
    /// <param name="buffer">The unconsumed bytes. Pass the remainder again when more bytes arrive.</param>
    /// <param name="body">The frame body, as a slice of the buffer.</param>
    public FrameReadStatus TryRead(ref ReadOnlySequence<byte> buffer, out ReadOnlySequence<byte> body) =>
        TryRead(ref buffer, _frameBytesMax, out body);

    /// <summary>Reads the next frame, and also rejects a body longer than <paramref name="bytesMax"/>.</summary>
    public FrameReadStatus TryRead(ref ReadOnlySequence<byte> buffer, int bytesMax, out ReadOnlySequence<byte> body)
    {
        body = default;
        if (_isFatal)
        {
            return FrameReadStatus.Fatal;
        }

        if (_bytesToDrop > 0 && !Drop(ref buffer))
        {
            return NeedMore(_bytesToDrop, isMidFrame: true);
        }

        if (buffer.Length < FrameWriter.HeaderBytes)
        {
            return NeedMore(FrameWriter.HeaderBytes - buffer.Length, isMidFrame: !buffer.IsEmpty);
        }

        uint length = ReadLength(buffer);
        if (length == 0 || length > Math.Min(bytesMax, _frameBytesMax))
        {
            return Reject(ref buffer, length);
        }

        long missing = FrameWriter.HeaderBytes + length - buffer.Length;
        if (missing > 0)
        {
            return NeedMore(missing, isMidFrame: true);
        }

        body = buffer.Slice(FrameWriter.HeaderBytes, length);
        buffer = buffer.Slice(body.End);
        IsMidFrame = false;
        return FrameReadStatus.Frame;
    }

    private FrameReadStatus NeedMore(long bytesMissing, bool isMidFrame)
    {
        BytesMissing = bytesMissing;
        IsMidFrame = isMidFrame;
        return FrameReadStatus.NeedMore;
    }

    private FrameReadStatus Reject(ref ReadOnlySequence<byte> buffer, uint length)
    {
        RefusedLength = length;
        buffer = buffer.Slice(FrameWriter.HeaderBytes);
        if (length > FrameLimits.DroppedFrameBytesMax)
        {
            _isFatal = true;
            IsMidFrame = true;
            return FrameReadStatus.Fatal;
        }

        _bytesToDrop = length;
        IsMidFrame = length > 0;
        return FrameReadStatus.InvalidLength;
    }

    private bool Drop(ref ReadOnlySequence<byte> buffer)
    {
        long dropped = Math.Min(_bytesToDrop, buffer.Length);
        buffer = buffer.Slice(dropped);
        _bytesToDrop -= dropped;
        return _bytesToDrop == 0;
    }

    private static uint ReadLength(in ReadOnlySequence<byte> buffer)
    {
        ReadOnlySpan<byte> first = buffer.FirstSpan;
        if (first.Length >= FrameWriter.HeaderBytes)
        {
            return BinaryPrimitives.ReadUInt32LittleEndian(first);
        }

        Span<byte> header = stackalloc byte[FrameWriter.HeaderBytes];
        buffer.Slice(0, FrameWriter.HeaderBytes).CopyTo(header);
        return BinaryPrimitives.ReadUInt32LittleEndian(header);
    }
}
