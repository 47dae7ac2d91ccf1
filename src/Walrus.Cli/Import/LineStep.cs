namespace Walrus.Cli.Import;

/// <summary>The result of <see cref="LineSplitter.Next"/>.</summary>
internal enum LineStep
{
    /// <summary>A whole line, without its newline.</summary>
    Line,

    /// <summary>No complete line is buffered. The caller must supply more bytes or signal the end of the input.</summary>
    NeedInput,

    /// <summary>All lines were returned.</summary>
    End,

    /// <summary>The next line exceeds the maximum record size. The splitter does not advance past it.</summary>
    TooLong,
}
