using System.Text;
using Walrus.Cli.Common;

namespace Walrus.Cli.Import;

/// <summary>
/// Text in any encoding, as UTF-8. A byte order mark overrides the encoding, and is removed. Pass each part of the text to
/// <see cref="Check"/>. Does not own the input.
/// </summary>
internal sealed class DecodedInput(Stream input, Encoding? encoding) : Stream
{
    private const int BufferChars = 16 * 1024;

    /// <summary>Two noncharacters that replace invalid bytes. An exception would lose the line number and the preceding lines.</summary>
    private const string Invalid = "\uFFFE\uFFFF";

    private readonly StreamReader _reader = new(
        input, encoding ?? FindEncoding("utf-8"), detectEncodingFromByteOrderMarks: true, LineSplitter.ReadBytes, leaveOpen: true);

    private readonly Encoder _encoder = Encoding.UTF8.GetEncoder();
    private readonly char[] _chars = new char[BufferChars];
    private readonly byte[] _bytes = new byte[Encoding.UTF8.GetMaxByteCount(BufferChars)];
    private ReadOnlyMemory<byte> _unread;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <summary>Returns an encoding whose invalid input <see cref="Check"/> detects.</summary>
    /// <exception cref="CliException">The name is unknown.</exception>
    public static Encoding FindEncoding(string name)
    {
        var fallback = new DecoderReplacementFallback(Invalid);
        try
        {
            return CodePagesEncodingProvider.Instance.GetEncoding(name, EncoderFallback.ExceptionFallback, fallback)
                ?? Encoding.GetEncoding(name, EncoderFallback.ExceptionFallback, fallback);
        }
        catch (Exception unknown) when (unknown is ArgumentException or NotSupportedException)
        {
            throw new CliException(ExitCode.Usage, $"--encoding: '{name}' is unknown: use a name such as utf-16, latin1 or windows-1252");
        }
    }

    /// <summary>Rejects text that was invalid in its encoding. UTF-16 without a mark is often valid UTF-8, but has NUL bytes.</summary>
    public static void Check(InputLine line)
    {
        if (line.Bytes.Span.IndexOf("\uFFFE\uFFFF"u8) >= 0 || line is { Number: 1, Bytes.Span: [_, 0, ..] or [0, _, ..] })
        {
            throw line.Invalid(
                "is not UTF-8, or does not match --encoding: specify the file's encoding, such as --encoding windows-1252 or "
                    + "--encoding utf-16");
        }
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (_unread.IsEmpty)
        {
            // A read from standard input cannot be cancelled on Linux, so cancel only the wait for it.
            var chars = await _reader.ReadAsync(_chars, cancellationToken).AsTask().WaitAsync(cancellationToken);
            if (chars == 0)
            {
                return 0;
            }

            _unread = _bytes.AsMemory(0, _encoder.GetBytes(_chars.AsSpan(0, chars), _bytes, flush: false));
        }

        var count = Math.Min(buffer.Length, _unread.Length);
        _unread[..count].CopyTo(buffer);
        _unread = _unread[count..];
        return count;
    }

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Flush() => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _reader.Dispose();
        }

        base.Dispose(disposing);
    }
}
