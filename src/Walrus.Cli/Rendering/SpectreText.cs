using Spectre.Console;
using Spectre.Console.Rendering;

namespace Walrus.Cli.Rendering;

/// <summary>Renders Spectre.Console markup and tables to strings.</summary>
internal sealed class SpectreText
{
    /// <summary>A width that prevents wrapping, for pipes and messages.</summary>
    private const int PipeWidth = 10_000;

    private readonly bool _colours;
    private readonly int _width;

    /// <summary>Creates a renderer for standard output or standard error.</summary>
    /// <param name="colours">Whether to emit ANSI color codes.</param>
    /// <param name="terminalWidth">Columns; null for a pipe or a file.</param>
    public SpectreText(bool colours, int? terminalWidth)
    {
        _colours = colours;
        _width = terminalWidth ?? PipeWidth;
    }

    /// <summary>Creates a table in the CLI's style.</summary>
    public Table Table(params string[] columns)
    {
        var table = new Table().Border(_colours ? TableBorder.Rounded : TableBorder.None);
        table.UseSafeBorder = true;
        foreach (var column in columns)
        {
            var header = _colours ? $"[bold]{column}[/]" : column.ToUpperInvariant();
            table.AddColumn(new TableColumn(header).Padding(0, _colours ? 0 : 2).PadLeft(_colours ? 1 : 0).PadRight(_colours ? 1 : 2));
        }

        return table;
    }

    /// <summary>Renders Spectre.Console markup to a string, without a trailing newline.</summary>
    public string Markup(string markup)
    {
        if (!_colours)
        {
            return Spectre.Console.Markup.Remove(markup);
        }

        return Render(new Markup(markup), PipeWidth);
    }

    /// <summary>Renders to a string. A table ends with a newline.</summary>
    public string Render(IRenderable renderable) => Render(renderable, _width);

    private string Render(IRenderable renderable, int width)
    {
        using var writer = new StringWriter();
        var console = AnsiConsole.Create(new AnsiConsoleSettings
        {
            Ansi = _colours ? AnsiSupport.Yes : AnsiSupport.No,
            ColorSystem = _colours ? ColorSystemSupport.Standard : ColorSystemSupport.NoColors,
            Interactive = InteractionSupport.No,
            Out = new FixedWidthOutput(writer, width),
        });
        console.Write(renderable);
        return TrimLineEnds(writer.ToString());
    }

    // Remove the padding of a table's last column, because trailing spaces get in the way of tools such as cut and diff.
    private string TrimLineEnds(string text) =>
        _colours ? text : string.Join('\n', text.Split('\n').Select(line => line.TrimEnd()));

    private sealed class FixedWidthOutput(TextWriter writer, int width) : IAnsiConsoleOutput
    {
        public TextWriter Writer => writer;

        public bool IsTerminal => false;

        public int Width => width;

        public int Height => 25;

        public void SetEncoding(System.Text.Encoding encoding)
        {
            // Nothing to do: this writer receives characters, which the output stream encodes later.
        }
    }
}
