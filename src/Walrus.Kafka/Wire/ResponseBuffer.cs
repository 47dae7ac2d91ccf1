using System.Buffers;
using System.Buffers.Binary;

namespace Walrus.Kafka;

/// <summary>
/// A reusable buffer of length-prefixed responses. Large record payloads are referenced instead of copied. Not thread-safe.
/// </summary>
public sealed class ResponseBuffer : IBufferWriter<byte>
{
    /// <summary>The smallest payload that is referenced instead of copied. Smaller payloads are cheaper to copy.</summary>
    private const int BorrowedBytesMin = 4 * 1024;

    private const int RetainedBytesMax = 4 * 1024;
    private const int PooledBytesMax = 64 * 1024;
    private const int FirstBytes = 256;

    private readonly List<(int At, ReadOnlyMemory<byte> Bytes)> _borrowed = [];
    private byte[] _written = [];
    private int _length;
    private long _borrowedBytes;
    private int _lengthAt;
    private long _lengthBefore;

    /// <summary>The total length in bytes, including referenced payloads.</summary>
    public long Length => _length + _borrowedBytes;

    /// <summary>The number of bytes that were copied into this buffer, excluding large payloads that it only references.</summary>
    public int OwnBytes => _length;

    /// <summary>Whether the buffer references external memory, which must stay valid until it has been sent.</summary>
    public bool Borrows => _borrowed.Count > 0;

    /// <summary>Whether a <see cref="KafkaFailures.IsFailure">failure</see> was written to the latest response.</summary>
    public bool HasFailure { get; internal set; }

    /// <summary>Starts a response and reserves its length prefix.</summary>
    public void Begin()
    {
        HasFailure = false;
        _lengthBefore = Length;
        _lengthAt = _length;
        _ = GetSpan(sizeof(int));
        Advance(sizeof(int));
    }

    /// <summary>Completes the current response by writing its length prefix.</summary>
    public void End() =>
        BinaryPrimitives.WriteInt32BigEndian(_written.AsSpan(_lengthAt), checked((int)(Length - _lengthBefore - sizeof(int))));

    /// <inheritdoc/>
    public void Advance(int count) => _length += count;

    /// <inheritdoc/>
    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        int needed = _length + Math.Max(sizeHint, 1);
        if (needed > _written.Length)
        {
            int size = (int)Math.Clamp(Math.Max(needed, _written.Length * 2L), FirstBytes, Array.MaxLength);
            byte[] larger = size <= PooledBytesMax ? ArrayPool<byte>.Shared.Rent(size) : new byte[size];
            _written.AsSpan(0, _length).CopyTo(larger);
            Replace(larger);
        }

        return _written.AsMemory(_length);
    }

    /// <inheritdoc/>
    public Span<byte> GetSpan(int sizeHint = 0) =>
        sizeHint < _written.Length - _length ? _written.AsSpan(_length) : GetMemory(sizeHint).Span;

    /// <summary>Appends a payload, by reference if it is large. The memory must stay valid until the response has been sent.</summary>
    public void Borrow(ReadOnlyMemory<byte> bytes)
    {
        if (bytes.Length < BorrowedBytesMin)
        {
            bytes.Span.CopyTo(GetSpan(bytes.Length));
            Advance(bytes.Length);
            return;
        }

        _borrowed.Add((_length, bytes));
        _borrowedBytes += bytes.Length;
    }

    /// <summary>Returns the buffer segments to send, in order.</summary>
    public IEnumerable<ReadOnlyMemory<byte>> Pieces()
    {
        int at = 0;
        foreach ((int place, ReadOnlyMemory<byte> bytes) in _borrowed)
        {
            yield return _written.AsMemory(at, place - at);
            yield return bytes;
            at = place;
        }

        if (_length > at)
        {
            yield return _written.AsMemory(at, _length - at);
        }
    }

    /// <summary>Resets the buffer after sending, and keeps only a small array.</summary>
    public void Clear()
    {
        _borrowed.Clear();
        _borrowedBytes = 0;
        _length = 0;
        if (_written.Length > RetainedBytesMax)
        {
            Replace([]);
            _borrowed.TrimExcess();
        }
    }

    private void Replace(byte[] array)
    {
        if (_written.Length is > 0 and <= PooledBytesMax)
        {
            ArrayPool<byte>.Shared.Return(_written);
        }

        _written = array;
    }
}
