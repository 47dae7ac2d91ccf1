using System.Globalization;

namespace Walrus.Cli.Terminal;

/// <summary>The line that a user is typing, with the usual keys of a shell. No I/O.</summary>
internal sealed class EditedLine(LineEditorOptions options)
{
    private int _historyIndex = options.History.Count;
    private string _draft = "";
    private (int Start, IReadOnlyList<string> Words, int Next)? _completion;

    public string Text { get; private set; } = "";

    /// <summary>An index into <see cref="Text"/>.</summary>
    public int Caret { get; private set; }

    /// <summary>A displayed character can consist of several code points.</summary>
    private int Previous => Caret == 0 ? 0 : StringInfo.ParseCombiningCharacters(Text[..Caret])[^1];

    private int Next => Caret + StringInfo.GetNextTextElementLength(Text.AsSpan(Caret));

    private int PreviousWord => Text.AsSpan(0, Caret).TrimEnd(' ').LastIndexOf(' ') + 1;

    private int NextWord
    {
        get
        {
            ReadOnlySpan<char> rest = Text.AsSpan(Caret).TrimStart(' ');
            int space = rest.IndexOf(' ');
            return space < 0 ? Text.Length : Text.Length - rest.Length + space;
        }
    }

    /// <summary>Applies a key. Returns how the line has ended, or null if it continues.</summary>
    public LineRead? Press(ConsoleKeyInfo key)
    {
        if (key.Key == ConsoleKey.Tab)
        {
            Complete();
            return null;
        }

        _completion = null;
        if (key.Modifiers == ConsoleModifiers.Alt)
        {
            Caret = key.Key switch { ConsoleKey.B => PreviousWord, ConsoleKey.F => NextWord, _ => Caret };
            return null;
        }

        var isControl = key.Modifiers == ConsoleModifiers.Control;
        switch (key.Key, isControl)
        {
            case (ConsoleKey.Enter, _):
                return LineRead.Line;
            case (ConsoleKey.C, true):
                return LineRead.Abandoned;
            case (ConsoleKey.D, true) when Text.Length == 0:
                return LineRead.Ended;
            default:
                Edit(key, isControl);
                return null;
        }
    }

    private void Edit(ConsoleKeyInfo key, bool isControl)
    {
        switch (key.Key, isControl)
        {
            case (ConsoleKey.UpArrow, _) or (ConsoleKey.P, true):
                Recall(_historyIndex - 1);
                break;
            case (ConsoleKey.DownArrow, _) or (ConsoleKey.N, true):
                Recall(_historyIndex + 1);
                break;
            case (ConsoleKey.Backspace, _):
                Replace(Previous, Caret, "");
                break;
            case (ConsoleKey.Delete, _) or (ConsoleKey.D, true):
                Replace(Caret, Next, "");
                break;
            case (ConsoleKey.W, true):
                Replace(PreviousWord, Caret, "");
                break;
            case (ConsoleKey.U, true):
                Replace(0, Caret, "");
                break;
            case (ConsoleKey.K, true):
                Replace(Caret, Text.Length, "");
                break;
            case (_, false) when !char.IsControl(key.KeyChar):
                Replace(Caret, Caret, key.KeyChar.ToString());
                break;
            default:
                Caret = CaretAfter(key.Key, isControl);
                break;
        }
    }

    private int CaretAfter(ConsoleKey key, bool isControl) => (key, isControl) switch
    {
        (ConsoleKey.LeftArrow, true) => PreviousWord,
        (ConsoleKey.RightArrow, true) => NextWord,
        (ConsoleKey.LeftArrow, false) or (ConsoleKey.B, true) => Previous,
        (ConsoleKey.RightArrow, false) or (ConsoleKey.F, true) => Next,
        (ConsoleKey.Home, _) or (ConsoleKey.A, true) => 0,
        (ConsoleKey.End, _) or (ConsoleKey.E, true) => Text.Length,
        _ => Caret,
    };

    private void Replace(int start, int end, string text)
    {
        Text = string.Concat(Text.AsSpan(0, start), text, Text.AsSpan(end));
        Caret = start + text.Length;
    }

    /// <summary>The index after the last line of the history stands for the line that was being typed.</summary>
    private void Recall(int index)
    {
        var count = options.History.Count;
        if (index < 0 || index > count)
        {
            return;
        }

        if (_historyIndex == count)
        {
            _draft = Text;
        }

        _historyIndex = index;
        Replace(0, Text.Length, index == count ? _draft : options.History[index]);
    }

    /// <summary>Each further Tab replaces the word with the next candidate.</summary>
    private void Complete()
    {
        var wordStart = Text.AsSpan(0, Caret).LastIndexOf(' ') + 1;
        var (start, words, next) = _completion ?? (wordStart, options.Complete(Text[..wordStart], Text[wordStart..Caret]), 0);
        if (words.Count > 0)
        {
            Replace(start, Caret, words[next]);
            _completion = (start, words, (next + 1) % words.Count);
        }
        else if (Text[..wordStart].Split(' ', StringSplitOptions.RemoveEmptyEntries).Length >= 2)
        {
            Replace(Caret, Caret, "\t"); // After a command and its topic, it can be part of a pasted payload.
        }
    }
}
