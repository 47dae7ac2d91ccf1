using System.Buffers;
using System.Buffers.Binary;

namespace Walrus.Kafka;

/// <summary>
/// Answers on their way out: what is written into them, and between that the records of others' memory, which are not copied. Each has its length in front.
/// Used again for the next ones; one thread at a time.
/// </summary>
public sealed class AnswerBuffer : IBufferWriter<byte>
{
    /// <summary>Shorter values cost less to copy than to remember.</summary>
    private const int BorrowedBytesMin = 4 * 1024;

    private const int KeptBytesMax = 64 * 1024;
    private const int FirstBytes = 256;

    private readonly List<(int At, ReadOnlyMemory<byte> Bytes)> _borrowed = [];
    private byte[] _written = new byte[FirstBytes];
    private int _length;
    private long _borrowedBytes;
    private int _lengthAt;
    private long _lengthBefore;

    /// <summary>All bytes so far.</summary>
    public long Length => _length + _borrowedBytes;

    /// <summary>The bytes that were copied into this buffer, without the borrowed ones.</summary>
    public int OwnBytes => _length;

    /// <summary>Whether there are bytes of others' memory, which have to leave before that may be used again.</summary>
    public bool Borrows => _borrowed.Count > 0;

    /// <summary>An answer begins here, with room for its length.</summary>
    public void Begin()
    {
        _lengthBefore = Length;
        _lengthAt = _length;
        _ = GetSpan(sizeof(int));
        Advance(sizeof(int));
    }

    /// <summary>The answer that was begun last is whole.</summary>
    public void End() => BinaryPrimitives.WriteInt32BigEndian(_written.AsSpan(_lengthAt), checked((int)(Length - _lengthBefore - sizeof(int))));

    /// <inheritdoc/>
    public void Advance(int count) => _length += count;

    /// <inheritdoc/>
    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        int needed = _length + Math.Max(sizeHint, 1);
        if (needed > _written.Length)
        {
            Array.Resize(ref _written, (int)Math.Min(Math.Max((long)needed, _written.Length * 2L), Array.MaxLength));
        }

        return _written.AsMemory(_length);
    }

    /// <inheritdoc/>
    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    /// <summary>Adds bytes that stay where they are until the answer has left.</summary>
    public void Borrow(ReadOnlyMemory<byte> bytes)
    {
        if (bytes.Length < BorrowedBytesMin)
        {
            this.Write(bytes.Span);
            return;
        }

        _borrowed.Add((_length, bytes));
        _borrowedBytes += bytes.Length;
    }

    /// <summary>Everything, in order, as it lies in memory.</summary>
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

    /// <summary>All has left. Memory for unusually large ones is given up.</summary>
    public void Clear()
    {
        _borrowed.Clear();
        _borrowedBytes = 0;
        _length = 0;
        _written = _written.Length > KeptBytesMax ? new byte[FirstBytes] : _written;
    }
}
