using System.Runtime.CompilerServices;

namespace Walrus.Cli.Import;

/// <summary>Reads the lines of a stream.</summary>
internal static class InputLines
{
    /// <summary>Splits the input at line feeds, and leaves all other bytes unchanged. Skips the lines that are too long.</summary>
    public static IAsyncEnumerable<InputLine> ReadBinaryAsync(
        Stream input, int lineBytesMax, RejectedLines rejected, CancellationToken cancellationToken) =>
        SplitAsync(input, new LineSplitter(lineBytesMax), lineBytesMax, rejected, cancellationToken);

    /// <summary>Returns the lines of UTF-8 text, or of the encoding that its byte order mark selects.</summary>
    public static async IAsyncEnumerable<InputLine> ReadTextAsync(
        Stream input, int lineBytesMax, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await using var text = new DecodedInput(input, encoding: null);
        await foreach (var line in ReadDecodedAsync(text, lineBytesMax, cancellationToken))
        {
            yield return line;
        }
    }

    /// <summary>Returns the lines of a <see cref="DecodedInput"/>. LF, CRLF and CR end a line.</summary>
    public static async IAsyncEnumerable<InputLine> ReadDecodedAsync(
        Stream text, int lineBytesMax, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var splitter = new LineSplitter(lineBytesMax, endsAtReturn: true);
        await foreach (var line in SplitAsync(text, splitter, lineBytesMax, rejected: null, cancellationToken))
        {
            DecodedInput.Check(line);
            yield return line;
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

    /// <summary>A read from standard input cannot be cancelled on Linux, so this cancels only the wait for it.</summary>
    private static Task<int> ReadAsync(Stream input, Memory<byte> buffer, CancellationToken cancellationToken) =>
        input.ReadAsync(buffer, cancellationToken).AsTask().WaitAsync(cancellationToken);
}
