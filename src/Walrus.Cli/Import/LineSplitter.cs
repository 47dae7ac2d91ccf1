namespace Walrus.Cli.Import;

/// <summary>
/// Splits bytes into lines at line feeds. Carriage returns and empty lines are preserved, and the final newline is optional. The caller
/// reads into <see cref="GetMemory"/> and calls <see cref="Advance"/>. Memory is limited to the longest line plus one read.
/// </summary>
internal sealed class LineSplitter
{
    /// <summary>Read buffer size for line input.</summary>
    public const int ReadBytes = 256 * 1024;

    private const byte Newline = (byte)'\n';

    private readonly int _lineBytesMax;
    private readonly byte _otherNewline;
    private bool _followsReturn;
    private byte[] _buffer;
    private int _start;
    private int _scanned;
    private int _end;
    private bool _completed;
    private bool _isSkipping;
    private bool _leavesOpenLine;

    /// <summary>A splitter at the start of a source.</summary>
    /// <param name="lineBytesMax">The longest line in bytes, its newline not counted.</param>
    /// <param name="endsAtReturn">Whether CR and CRLF also end a line.</param>
    public LineSplitter(int lineBytesMax, bool endsAtReturn = false)
    {
        _otherNewline = endsAtReturn ? (byte)'\r' : Newline;
        ArgumentOutOfRangeException.ThrowIfNegative(lineBytesMax);
        _lineBytesMax = lineBytesMax;
        _buffer = new byte[ReadBytes];
    }

    /// <summary>The source bytes consumed, including the last returned line's newline.</summary>
    public long BytesTaken { get; private set; }

    /// <summary>Returns a non-empty buffer for the next read. Invalidates the last returned line.</summary>
    public Memory<byte> GetMemory()
    {
        if (_buffer.Length - _end < ReadBytes / 2)
        {
            MakeRoom();
        }

        return _buffer.AsMemory(_end);
    }

    /// <summary>Records the number of bytes read into the buffer.</summary>
    public void Advance(int bytes)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(bytes, _buffer.Length - _end);
        _end += bytes;
    }

    /// <summary>Marks the end of the source. <paramref name="leavesOpenLine"/> skips a final line that has no newline.</summary>
    public void Complete(bool leavesOpenLine = false)
    {
        _completed = true;
        _leavesOpenLine = leavesOpenLine;
    }

    /// <summary>Whether a final line without a newline was skipped. Valid after <see cref="LineStep.End"/>.</summary>
    public bool HasOpenLine => _leavesOpenLine && _start < _end;

    /// <summary>The next line. <paramref name="line"/> stays valid until the next <see cref="GetMemory"/>.</summary>
    public LineStep Next(out ReadOnlyMemory<byte> line)
    {
        line = default;
        if (_isSkipping && !DiscardToNewline())
        {
            return _completed ? LineStep.End : LineStep.NeedInput;
        }

        if (_followsReturn && _start < _end)
        {
            var skipped = _buffer[_start] == Newline ? 1 : 0;
            _start += skipped;
            _scanned += skipped;
            BytesTaken += skipped;
            _followsReturn = false;
        }

        var found = _buffer.AsSpan(_scanned, _end - _scanned).IndexOfAny(Newline, _otherNewline);
        var lineEnd = found >= 0 ? _scanned + found : _end;
        if (lineEnd - _start > _lineBytesMax)
        {
            return LineStep.TooLong;
        }

        if (found < 0)
        {
            _scanned = _end;
            if (!_completed)
            {
                return LineStep.NeedInput;
            }

            if (_start == _end || _leavesOpenLine)
            {
                return LineStep.End;
            }
        }

        line = _buffer.AsMemory(_start, lineEnd - _start);
        var next = found >= 0 ? lineEnd + 1 : lineEnd;
        _followsReturn = found >= 0 && _buffer[lineEnd] != Newline;
        BytesTaken += next - _start;
        _start = next;
        _scanned = next;
        return LineStep.Line;
    }

    /// <summary>Discards the line for which <see cref="Next"/> returned <see cref="LineStep.TooLong"/>, up to its line feed.</summary>
    public void SkipLine() => _isSkipping = true;

    /// <summary>Returns false if the line continues in the next input.</summary>
    private bool DiscardToNewline()
    {
        var found = _buffer.AsSpan(_scanned, _end - _scanned).IndexOf(Newline);
        var next = found >= 0 ? _scanned + found + 1 : _end;
        BytesTaken += next - _start;
        _start = next;
        _scanned = next;
        _isSkipping = found < 0;
        return !_isSkipping;
    }

    private void MakeRoom()
    {
        var unread = _end - _start;
        var target = _buffer.Length - unread >= ReadBytes / 2
            ? _buffer
            : new byte[Math.Max(unread + ReadBytes, Math.Min(_buffer.Length * 2L, _lineBytesMax + (long)ReadBytes))];
        _buffer.AsSpan(_start, unread).CopyTo(target);
        _buffer = target;
        _scanned -= _start;
        _start = 0;
        _end = unread;
    }
}
