using System.Text;
using System.Text.Unicode;
using Walrus.Cli.Common;
using Walrus.Cli.Import;
using Walrus.Cli.Terminal;

namespace Walrus.Cli.Shell;

/// <summary>Reads UTF-8 lines from a pipe or file. Accepts CRLF and limits lines to the maximum frame size.</summary>
internal sealed class StreamLineSource(Stream input) : ILineSource
{
    private readonly LineSplitter _splitter = new(FrameLimits.BytesMax);
    private long _line;

    /// <inheritdoc/>
    public async ValueTask<(LineRead Read, string Line)> ReadLineAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            switch (_splitter.Next(out var line))
            {
                case LineStep.Line:
                    _line++;
                    return (LineRead.Line, Decode(line.Span));
                case LineStep.End:
                    return (LineRead.Ended, string.Empty);
                case LineStep.TooLong:
                    throw new CliException(ExitCode.Usage, $"line {_line + 1} of the input is longer than {FrameLimits.BytesMax} bytes");
                default:
                    // A read from standard input cannot be cancelled on Linux, so cancel only the wait for it.
                    var read = await input.ReadAsync(_splitter.GetMemory(), cancellationToken).AsTask().WaitAsync(cancellationToken);
                    if (read == 0)
                    {
                        _splitter.Complete();
                    }

                    _splitter.Advance(read);
                    break;
            }
        }
    }

    private string Decode(ReadOnlySpan<byte> line)
    {
        if (!Utf8.IsValid(line))
        {
            throw new CliException(ExitCode.Usage, $"line {_line} of the input is not UTF-8");
        }

        if (_line == 1 && line.StartsWith(Encoding.UTF8.Preamble))
        {
            line = line[Encoding.UTF8.Preamble.Length..];
        }

        return Encoding.UTF8.GetString(line is [.. var text, (byte)'\r'] ? text : line);
    }
}
