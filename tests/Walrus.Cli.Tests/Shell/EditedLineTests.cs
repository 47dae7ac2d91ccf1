using Walrus.Cli.Terminal;

namespace Walrus.Cli.Tests.Shell;

public sealed class EditedLineTests
{
    private static readonly string[] Topics = ["orders", "orders.dead", "payments"];

    private readonly EditedLine _line = new(new LineEditorOptions(
        "> ",
        Colours: false,
        History: ["first", "second"],
        static (before, word) => before == "get " ? [.. Topics.Where(topic => topic.StartsWith(word, StringComparison.Ordinal))] : []));

    /// <summary>The keys are separated by commas. A caret before a name means Control, and a bar in the result is the cursor.</summary>
    [Theory]
    [InlineData("put logs", "Home,RightArrow,Delete", "p|t logs")]
    [InlineData("put logs", "^A,Backspace,LeftArrow", "|put logs")]
    [InlineData("put logs", "Delete,RightArrow", "put logs|")]
    [InlineData("put logs ", "^W", "put |")]
    [InlineData("put logs x", "^LeftArrow,^LeftArrow,^K", "put |")]
    [InlineData("put logs x", "Home,^RightArrow,^RightArrow,^U", "| x")]
    [InlineData("ab", "^B,^D", "a|")]
    [InlineData("a\U0001F9ADe\u0301", "Backspace,LeftArrow", "a|\U0001F9AD")]
    [InlineData("draft", "UpArrow,UpArrow,UpArrow", "first|")]
    [InlineData("draft", "UpArrow,^P,^N,DownArrow,DownArrow", "draft|")]
    [InlineData("get or", "Tab", "get orders|")]
    [InlineData("get or", "Tab,Tab", "get orders.dead|")]
    [InlineData("get or", "Tab,Tab,Tab", "get orders|")]
    [InlineData("get x", "Tab,Escape,F1,^G", "get x|")]
    [InlineData("put logs a", "Tab", "put logs a\t|")]
    public void Keys_AfterTyping_EditTheLine(string typed, string keys, string expected)
    {
        Type(typed);

        keys.Split(',').Select(Press).ToArray().ShouldAllBe(static read => read == null);

        _line.Text.Insert(_line.Caret, "|").ShouldBe(expected);
    }

    [Theory]
    [InlineData("get logs", "Enter", "Line")]
    [InlineData("get logs", "^C", "Abandoned")]
    [InlineData("", "^D", "Ended")]
    public void Key_ThatEndsTheLine_SaysHow(string typed, string key, string expected)
    {
        Type(typed);

        Press(key).ShouldBe(Enum.Parse<LineRead>(expected));
    }

    [Fact]
    public void Character_TypedWithAltGr_IsInserted()
    {
        _line.Press(new ConsoleKeyInfo('@', ConsoleKey.Q, shift: false, alt: true, control: true));

        _line.Text.ShouldBe("@");
    }

    [Fact]
    public void Letter_TypedWithAlt_MovesByAWordAndIsNotInserted()
    {
        Type("put logs");

        _line.Press(new ConsoleKeyInfo('b', ConsoleKey.B, shift: false, alt: true, control: false));

        (_line.Text, _line.Caret).ShouldBe(("put logs", 4));
    }

    private void Type(string text)
    {
        foreach (char character in text)
        {
            _line.Press(new ConsoleKeyInfo(character, ConsoleKey.None, shift: false, alt: false, control: false));
        }
    }

    private LineRead? Press(string key) =>
        _line.Press(new ConsoleKeyInfo('\0', Enum.Parse<ConsoleKey>(key.TrimStart('^')), shift: false, alt: false, control: key[0] == '^'));
}
