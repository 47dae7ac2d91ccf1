using System.Buffers;

namespace Walrus.Client;

/// <summary>
/// A pooled, contiguous receive buffer. It grows only as bytes arrive, never by a declared length, and shrinks when empty.
/// </summary>
internal sealed class ReceiveBuffer : IDisposable
{
    private readonly int _initialBytes;
    private byte[] _bytes;
    private int _start;
    private int _end;

    public ReceiveBuffer(int initialBytes)
    {
        _initialBytes = initialBytes;
        _bytes = ArrayPool<byte>.Shared.Rent(initialBytes);
    }

    /// <summary>The unconsumed bytes. Valid until the next call to <see cref="Room"/>.</summary>
    public ReadOnlySequence<byte> Unused => new(_bytes, _start, _end - _start);

    /// <summary>Returns free space for the next receive, at least one byte.</summary>
    public Memory<byte> Room()
    {
        if (_start == _end)
        {
            _start = _end = 0;
            if (_bytes.Length / 4 > _initialBytes)
            {
                Replace(_initialBytes);
            }
        }

        // If few bytes are unconsumed, move them to the front early, so that one receive has space for many responses. If many are, move
        // them only when the buffer is full.
        if (_end == _bytes.Length || (_start > 0 && _end - _start < _bytes.Length / 4 && _bytes.Length - _end < _bytes.Length / 2))
        {
            if (_start > _bytes.Length / 2)
            {
                _bytes.AsSpan(_start, _end - _start).CopyTo(_bytes);
                _end -= _start;
                _start = 0;
            }
            else if (_end == _bytes.Length)
            {
                Replace(checked(_bytes.Length * 2));
            }
        }

        return _bytes.AsMemory(_end);
    }

    /// <summary>Counts bytes that were received into <see cref="Room"/>.</summary>
    public void Received(int count) => _end += count;

    /// <summary>Marks the buffered bytes as consumed, except for the last <paramref name="remaining"/> bytes.</summary>
    public void UsedUpTo(long remaining) => _start = _end - (int)remaining;

    public void Dispose()
    {
        if (_bytes.Length > 0)
        {
            ArrayPool<byte>.Shared.Return(_bytes);
            _bytes = [];
        }

        _start = _end = 0;
    }

    private void Replace(int bytes)
    {
        byte[] other = ArrayPool<byte>.Shared.Rent(bytes);
        _bytes.AsSpan(_start, _end - _start).CopyTo(other);
        ArrayPool<byte>.Shared.Return(_bytes);
        _bytes = other;
        _end -= _start;
        _start = 0;
    }
}
