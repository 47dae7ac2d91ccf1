using System.Globalization;
using Spectre.Console;

namespace Walrus.Cli.Terminal;

/// <summary>Reads the shell's lines from a terminal. A line that exceeds the terminal's width scrolls sideways.</summary>
internal sealed class LineEditor(IAnsiConsole terminal, LineEditorOptions options) : ILineSource
{
    private const string EraseRest = "\e[K";

    private readonly string _prompt = options.Colours ? $"\e[1;36m{options.Prompt}\e[0m" : options.Prompt;

    public async ValueTask<(LineRead Read, string Line)> ReadLineAsync(CancellationToken cancellationToken)
    {
        EditedLine line = new(options);
        try
        {
            while (true)
            {
                // Pasted text is drawn once, at its end.
                if (!terminal.Input.IsKeyAvailable())
                {
                    Draw(line);
                }

                var key = await terminal.Input.ReadKeyAsync(intercept: true, cancellationToken);
                cancellationToken.ThrowIfCancellationRequested();
                if (key is not null && line.Press(key.Value) is { } read)
                {
                    return (read, line.Text);
                }
            }
        }
        finally
        {
            // The whole line stays on the screen.
            Write($"\r{EraseRest}{_prompt}{line.Text}{Environment.NewLine}");
        }
    }

    /// <summary>Returns the displayed characters at one end of the text that fit in <paramref name="cells"/> columns.</summary>
    private static string Fit(string text, int cells, bool keepsEnd)
    {
        var starts = StringInfo.ParseCombiningCharacters(text);
        var characters = starts.Select(start => StringInfo.GetNextTextElement(text, start));
        var ordered = keepsEnd ? characters.Reverse() : characters;
        var length = ordered.TakeWhile(character => (cells -= character.GetCellWidth()) >= 0).Sum(static character => character.Length);
        return keepsEnd ? text[^length..] : text[..length];
    }

    private void Draw(EditedLine line)
    {
        // Writing to the last column would wrap.
        var cells = terminal.Profile.Width - options.Prompt.Length - 1;
        var shown = line.Text.Replace('\t', ' ');
        var before = Fit(shown[..line.Caret], cells, keepsEnd: true);
        var after = Fit(shown[line.Caret..], cells - before.GetCellWidth(), keepsEnd: false);

        // Repeating the start places the cursor.
        Write($"\r{_prompt}{before}{after}{EraseRest}\r{_prompt}{before}");
    }

    private void Write(string text)
    {
        terminal.Profile.Out.Writer.Write(text);
        terminal.Profile.Out.Writer.Flush();
    }
}
