using System.Text;

namespace Walrus.Cli.Terminal;

/// <summary>
/// Persistent, size-limited shell history. Falls back to memory on I/O errors. The file is owner-only because it contains payloads. Lines
/// that start with a space are not saved.
/// </summary>
internal sealed class ShellHistory
{
    /// <summary>Maximum lines in the shell history.</summary>
    public const int HistoryLines = 1_000;

    /// <summary>Longest line saved in the shell history.</summary>
    public const int LineCharsMax = 4_096;

    /// <summary>The maximum size of the history file. A larger file is ignored and left unmodified.</summary>
    private const long FileBytesMax = 4L * HistoryLines * LineCharsMax;

    private readonly string? _path;
    private readonly List<string> _lines;

    private ShellHistory(string? path, List<string> lines)
    {
        _path = path;
        _lines = lines;
    }

    /// <summary>The command history, oldest line first.</summary>
    public IReadOnlyList<string> Lines => _lines;

    /// <summary>
    /// Returns the history file's path by the XDG rules: <c>$XDG_STATE_HOME/walrus/history</c> if that variable holds an absolute path,
    /// otherwise <c>~/.local/state/walrus/history</c>. Returns null if there is no home directory either.
    /// </summary>
    public static string? PathFrom(string? stateHome, string? home)
    {
        if (!string.IsNullOrEmpty(stateHome) && Path.IsPathFullyQualified(stateHome))
        {
            return Path.Combine(stateHome, "walrus", "history");
        }

        return string.IsNullOrEmpty(home) ? null : Path.Combine(home, ".local", "state", "walrus", "history");
    }

    /// <summary>Loads the history and trims the file to the limits. A null path keeps the history in memory.</summary>
    public static ShellHistory Load(string? path)
    {
        var lines = new List<string>();
        var read = 0;
        try
        {
            if (path is not null && new FileInfo(path) is { Exists: true } file)
            {
                if (file.Length > FileBytesMax)
                {
                    return new ShellHistory(path: null, lines);
                }

                foreach (var line in File.ReadLines(path, Encoding.UTF8))
                {
                    read++;
                    if (Keeps(line, lines))
                    {
                        lines.Add(line);
                    }

                    if (lines.Count > 2 * HistoryLines)
                    {
                        lines.RemoveRange(0, HistoryLines);
                    }
                }
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return new ShellHistory(path: null, lines);
        }

        lines.RemoveRange(0, Math.Max(0, lines.Count - HistoryLines));
        var history = new ShellHistory(path, lines);
        if (read > lines.Count)
        {
            history.TryWrite(lines, FileMode.Create);
        }

        return history;
    }

    /// <summary>Appends a line to the history and its file.</summary>
    public void Add(string line)
    {
        if (!Keeps(line, _lines))
        {
            return;
        }

        _lines.Add(line);
        if (_lines.Count > HistoryLines)
        {
            _lines.RemoveAt(0);
        }

        TryWrite([line], FileMode.Append);
    }

    private static bool Keeps(string line, List<string> lines) =>
        !string.IsNullOrWhiteSpace(line)
        && !char.IsWhiteSpace(line[0])
        && line.Length <= LineCharsMax
        && !line.AsSpan().ContainsAny('\n', '\r', '\0')
        && (lines.Count == 0 || !string.Equals(lines[^1], line, StringComparison.Ordinal));

    private void TryWrite(IReadOnlyList<string> lines, FileMode mode)
    {
        if (_path is null)
        {
            return;
        }

        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(_path)!);
            using var writer = new StreamWriter(
                OwnerOnly.OpenWrite(_path, mode, FileShare.ReadWrite), new UTF8Encoding(encoderShouldEmitUTF8Identifier: false));
            foreach (var line in lines)
            {
                writer.Write(line);
                writer.Write('\n');
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // A failure to save the history must not interrupt the shell. The history stays available in memory.
        }
    }
}
