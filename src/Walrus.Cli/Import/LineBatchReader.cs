using System.Text.Unicode;

namespace Walrus.Cli.Import;

/// <summary>The reason why a batch ended.</summary>
internal enum BatchEnd
{
    /// <summary>The batch is full, or a pipe has no more input ready. The source has not ended.</summary>
    Full,

    /// <summary>The source has ended.</summary>
    SourceEnded,

    /// <summary>The next line exceeds the maximum record size.</summary>
    LineTooLong,

    /// <summary>The next line is not valid UTF-8, which the protocol requires.</summary>
    LineNotUtf8,
}

/// <summary>Reads consecutive batches of lines from a stream that it does not own.</summary>
/// <param name="source">Positioned at the first line to read.</param>
/// <param name="lineBytesMax">The longest line in bytes, without its newline.</param>
/// <param name="linesBefore">Lines of the source before its position.</param>
/// <param name="bytesBefore">Bytes of the source before its position.</param>
/// <param name="waitsForLines">
/// True for a source that may pause, such as a pipe. A batch then ends when the next read would block, so that lines are sent without
/// delay.
/// </param>
/// <param name="leavesOpenLine">True skips a final line that has no newline, because that line may be incomplete.</param>
internal sealed class LineBatchReader(
    Stream source, int lineBytesMax, long linesBefore, long bytesBefore, bool waitsForLines, bool leavesOpenLine = false)
{
    private readonly LineSplitter _splitter = new(lineBytesMax);
    private ReadOnlyMemory<byte>? _retained;
    private Task<int>? _reading;
    private long _lines = linesBefore;
    private long _taken;

    /// <summary>Whether the source's last line was skipped because it has no trailing newline. Valid after the source has ended.</summary>
    public bool HasOpenLine => _splitter.HasOpenLine;

    /// <summary>Decides what is removed from each line.</summary>
    public SourceForm Form { get; init; }

    /// <summary>Empties <paramref name="batch"/> and fills it with the next lines.</summary>
    /// <exception cref="IOException">The source cannot be read.</exception>
    public async Task<BatchEnd> FillAsync(LineBatch batch, CancellationToken cancellationToken)
    {
        batch.Clear(_lines, _taken + bytesBefore);
        while (true)
        {
            var step = LineStep.Line;
            if (_retained is not { } line)
            {
                step = _splitter.Next(out line);
                line = step == LineStep.Line ? Form.Trim(line, isFirst: _lines == 0) : line;
            }

            switch (step)
            {
                case LineStep.Line when !Utf8.IsValid(line.Span):
                    return BatchEnd.LineNotUtf8;
                case LineStep.Line when batch.HasRoomFor(line.Length):
                    _retained = null;
                    _lines++;
                    _taken = _splitter.BytesTaken;
                    batch.Add(line.Span, bytesBefore + _taken);
                    break;
                case LineStep.Line:
                    // Keep the line for the next batch. It points into the splitter's buffer, which is not refilled before the line is
                    // used.
                    _retained = line;
                    return BatchEnd.Full;
                case LineStep.NeedInput:
                    _reading ??= source.ReadAsync(_splitter.GetMemory(), cancellationToken).AsTask();
                    if (waitsForLines && batch.Count > 0 && !_reading.IsCompleted)
                    {
                        return BatchEnd.Full;
                    }

                    await TakeAsync(_reading, cancellationToken);
                    break;
                default:
                    return step == LineStep.End ? BatchEnd.SourceEnded : BatchEnd.LineTooLong;
            }
        }
    }

    private async Task TakeAsync(Task<int> reading, CancellationToken cancellationToken)
    {
        // A read from standard input cannot be cancelled on Linux, so cancel only the wait for it.
        var read = await reading.WaitAsync(cancellationToken);
        _reading = null;
        if (read == 0)
        {
            _splitter.Complete(leavesOpenLine);
        }

        _splitter.Advance(read);
    }
}
