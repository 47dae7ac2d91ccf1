using Walrus.Cli.Common;

namespace Walrus.Cli.Terminal;

/// <summary>How reading a line of the shell ended.</summary>
internal enum LineRead
{
    Line,

    /// <summary>The user cancelled the line with Ctrl-C.</summary>
    Abandoned,

    /// <summary>There are no more lines (Ctrl-D, end of the file).</summary>
    Ended,
}

/// <summary>Where the shell's lines come from: a line editor, or a file.</summary>
internal interface ILineSource
{
    /// <summary>Reads the next line, without its newline. Cancellation discards the current line.</summary>
    ValueTask<(LineRead Read, string Line)> ReadLineAsync(CancellationToken cancellationToken);
}

/// <summary>
/// The line editor's configuration. <paramref name="Complete"/> receives the text before the current word and the partial word.
/// </summary>
internal sealed record LineEditorOptions(
    string Prompt,
    bool Colours,
    IReadOnlyList<string> History,
    Func<string, string, IReadOnlyList<string>> Complete);
