using System.Text;

namespace Walrus.Cli.Terminal;

/// <summary>Buffers bytes and UTF-8 text until an explicit flush. Does not own the stream.</summary>
internal sealed class ByteOutput(Stream stream)
{
    /// <summary>Output buffer size of <c>walrus-cli</c>.</summary>
    public const int BufferBytes = 256 * 1024;

    private byte[] _buffer = new byte[BufferBytes / 16];
    private int _used;

    /// <summary>True if the stream is the <see cref="OutputPipe"/>.</summary>
    public bool IsPipe { get; init; }

    public void Write(ReadOnlySpan<byte> bytes)
    {
        MakeRoom(bytes.Length);
        bytes.CopyTo(_buffer.AsSpan(_used));
        _used += bytes.Length;
    }

    public void Write(ReadOnlySpan<char> text)
    {
        MakeRoom(Encoding.UTF8.GetMaxByteCount(text.Length));
        _used += Encoding.UTF8.GetBytes(text, _buffer.AsSpan(_used));
    }

    public void WriteLine(ReadOnlySpan<byte> bytes)
    {
        Write(bytes);
        Write("\n"u8);
    }

    public void WriteLine(ReadOnlySpan<char> text)
    {
        Write(text);
        Write("\n"u8);
    }

    /// <summary>Flushes only if the buffer is full.</summary>
    public ValueTask FlushIfFullAsync(CancellationToken cancellationToken) =>
        _used >= BufferBytes ? new ValueTask(FlushAsync(cancellationToken)) : ValueTask.CompletedTask;

    /// <summary>
    /// Flushes the buffer. Cancellation leaves the buffer intact. Throws <see cref="BrokenOutputException"/> if the write fails.
    /// </summary>
    public async Task FlushAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (_used == 0)
        {
            return;
        }

        try
        {
            var used = _used;
            _used = 0;
            await stream.WriteAsync(_buffer.AsMemory(0, used), CancellationToken.None);
            await stream.FlushAsync(CancellationToken.None);
        }
        catch (IOException exception)
        {
            throw new BrokenOutputException(exception);
        }
    }

    private void MakeRoom(int bytes)
    {
        if (_buffer.Length - _used < bytes)
        {
            Array.Resize(ref _buffer, Math.Max(_buffer.Length * 2, _used + bytes));
        }
    }
}
