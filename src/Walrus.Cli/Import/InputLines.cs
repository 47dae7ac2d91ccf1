using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using System.Text;
using Walrus.Cli.Common;

namespace Walrus.Cli.Import;

/// <summary>Reads the lines of a stream.</summary>
internal static class InputLines
{
    /// <summary>Splits the input at line feeds, and leaves all other bytes unchanged. Skips the lines that are too long.</summary>
    public static IAsyncEnumerable<InputLine> ReadBinaryAsync(
        Stream input, int lineBytesMax, RejectedLines rejected, CancellationToken cancellationToken) =>
        SplitAsync(input, new LineSplitter(lineBytesMax), lineBytesMax, rejected, cancellationToken);

    /// <summary>
    /// Decodes a text file and returns its lines as UTF-8. LF, CRLF and CR end a line, and a byte order mark is removed. Without
    /// <paramref name="encoding"/>, the input is read as UTF-8 unless it starts with a UTF-16 byte order mark.
    /// </summary>
    public static async IAsyncEnumerable<InputLine> ReadTextAsync(
        Stream input, Encoding? encoding, int lineBytesMax, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var pipe = PipeReader.Create(input, new StreamPipeReaderOptions(bufferSize: Limits.LineReadBytes, leaveOpen: true));
        var head = (await pipe.ReadAtLeastAsync(2, cancellationToken).AsTask().WaitAsync(cancellationToken)).Buffer;
        encoding = head.FirstSpan switch
        {
            [0xFF, 0xFE, ..] => FindEncoding("utf-16"),
            [0xFE, 0xFF, ..] => FindEncoding("utf-16BE"),
            _ => encoding,
        };
        pipe.AdvanceTo(head.Start);
        var utf8 = encoding is null ? pipe.AsStream() : Encoding.CreateTranscodingStream(pipe.AsStream(), encoding, Encoding.UTF8);
        var splitter = new LineSplitter(lineBytesMax, endsAtReturn: true);
        await foreach (var line in SplitAsync(utf8, splitter, lineBytesMax, rejected: null, cancellationToken))
        {
            if (!System.Text.Unicode.Utf8.IsValid(line.Bytes.Span) || line is { Number: 1, Bytes.Span: [_, 0, ..] or [0, _, ..] })
            {
                throw line.Invalid("is not UTF-8: specify the file's encoding, such as --encoding windows-1252 or --encoding utf-16");
            }

            yield return line is { Number: 1, Bytes.Span: [0xEF, 0xBB, 0xBF, ..] } ? line with { Bytes = line.Bytes[3..] } : line;
        }
    }

    /// <summary>Returns an encoding that rejects invalid input.</summary>
    /// <exception cref="CliException">The name is unknown.</exception>
    public static Encoding FindEncoding(string name)
    {
        try
        {
            return CodePagesEncodingProvider.Instance.GetEncoding(
                name, EncoderFallback.ExceptionFallback, DecoderFallback.ExceptionFallback)
                ?? Encoding.GetEncoding(name, EncoderFallback.ExceptionFallback, DecoderFallback.ExceptionFallback);
        }
        catch (Exception unknown) when (unknown is ArgumentException or NotSupportedException)
        {
            throw new CliException(ExitCode.Usage, $"--encoding: '{name}' is unknown: use a name such as utf-16, latin1 or windows-1252");
        }
    }

    private static async IAsyncEnumerable<InputLine> SplitAsync(
        Stream input,
        LineSplitter splitter,
        int lineBytesMax,
        RejectedLines? rejected,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var number = 0L;
        while (splitter.Next(out var line) is not LineStep.End and var step)
        {
            if (step == LineStep.TooLong)
            {
                var tooLong = new InputLine(++number, default).Invalid(
                    $"is longer than {lineBytesMax} bytes: shorten it, or raise --max-frame-bytes");
                if (rejected is null)
                {
                    throw tooLong;
                }

                rejected.Add(tooLong);
                splitter.SkipLine();
            }
            else if (step == LineStep.Line)
            {
                yield return new InputLine(++number, line.ToArray());
            }
            else if (await ReadAsync(input, splitter.GetMemory(), cancellationToken) is > 0 and var read)
            {
                splitter.Advance(read);
            }
            else
            {
                splitter.Complete();
            }
        }
    }

    private static async Task<int> ReadAsync(Stream input, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        try
        {
            // A read from standard input cannot be cancelled on Linux, so cancel only the wait for it.
            return await input.ReadAsync(buffer, cancellationToken).AsTask().WaitAsync(cancellationToken);
        }
        catch (DecoderFallbackException)
        {
            throw new CliException(ExitCode.Refused, "the input has bytes that are invalid in its encoding: check --encoding");
        }
    }
}
