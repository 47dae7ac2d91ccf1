using System.Buffers;
using Walrus.Storage.Files.Backends;
using Walrus.Storage.Format;

namespace Walrus.Storage.Scanning;

/// <summary>A sliding read buffer over a file. Not thread-safe. Does not own the file.</summary>
internal abstract class ByteWindow(long end) : IDisposable
{
    /// <summary>Read buffer size during recovery.</summary>
    public const int RecoveryWindowBytes = 4 * 1024 * 1024;

    protected const int PageBytes = 4096;

    private byte[] _buffer = ArrayPool<byte>.Shared.Rent((int)Math.Clamp(end, PageBytes, RecoveryWindowBytes));
    private long _start;
    private int _length;

    /// <summary>The end (exclusive) of the readable range.</summary>
    public long End { get; private set; } = end;

    /// <summary>
    /// Returns at least <paramref name="wanted"/> bytes starting at <paramref name="position"/>, or fewer if <see cref="End"/> is reached
    /// first. The result is valid until the next call.
    /// </summary>
    public ReadOnlySpan<byte> From(long position, int wanted)
    {
        if (position >= End)
        {
            return default;
        }

        int available = (int)Math.Min(End - position, wanted);
        if (position < _start || position + available > _start + _length)
        {
            Load(position, available);
        }

        return _buffer.AsSpan((int)(position - _start), (int)(_start + _length - position));
    }

    /// <inheritdoc/>
    public void Dispose() => PooledBytes.Return(ref _buffer);

    /// <summary>Reads until <paramref name="into"/> is full or the file ends; returns the bytes read.</summary>
    protected abstract int Read(long position, Span<byte> into);

    private void Load(long position, int wanted)
    {
        PooledBytes.Grow(ref _buffer, wanted);
        _start = position;
        _length = 0; // The buffer holds nothing if the read throws.
        int length = (int)Math.Min(_buffer.Length, End - position);
        _length = Read(position, _buffer.AsSpan(0, length));
        if (_length < length)
        {
            End = position + _length; // The file was truncated concurrently.
        }
    }
}

/// <summary>
/// Recovery's window on a journal file. A read that fails throws, because recovery must not take unreadable bytes for the journal's end.
/// </summary>
internal sealed class JournalWindow(IJournalFile file, int end) : ByteWindow(end)
{
    /// <inheritdoc/>
    protected override int Read(long position, Span<byte> into)
    {
        file.Read(position, into);
        return into.Length;
    }
}
