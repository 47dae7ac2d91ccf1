namespace Walrus.Cli.Import;

/// <summary>The result of <see cref="LineSplitter.Next"/>.</summary>
internal enum LineStep
{
    /// <summary>A whole line, without its newline.</summary>
    Line,

    /// <summary>No whole line is buffered: read more, or say that the source has ended.</summary>
    NeedInput,

    /// <summary>All lines were returned.</summary>
    End,

    /// <summary>The next line is longer than an entry may be. The splitter stays here.</summary>
    TooLong,
}
