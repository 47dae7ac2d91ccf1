using Spectre.Console;
using Walrus.Cli.Rendering;

namespace Walrus.Cli.Shell;

/// <summary>Formats the shell's HELP output.</summary>
internal static class ShellHelp
{
    /// <summary>Help on one command, or the table of all for an empty <paramref name="word"/>.</summary>
    public static string Text(string word, SpectreText render)
    {
        if (ShellVerbs.TryFind(word, out var info))
        {
            return render.Markup(
                $"[bold]{info.Usage.EscapeMarkup()}[/]\n  {info.Summary.EscapeMarkup()}\n  for example: "
                    + $"[cyan]{info.Example.EscapeMarkup()}[/]") + "\n";
        }

        var table = render.Table("command", "what it does");
        foreach (var verb in ShellVerbs.All)
        {
            table.AddRow($"[cyan]{verb.Usage.EscapeMarkup()}[/]", verb.Summary.EscapeMarkup());
        }

        return render.Render(table)
            + "Commands are case-insensitive. A line that starts with # is a comment.\n"
            + "Double quotes around a payload are removed; inside them, \\\" \\\\ \\n \\r \\t are escape sequences.\n"
            + "Any other payload is kept as typed.\n"
            + "walrus-cli commands also work here, in lower case: tail logs, topics describe logs. See walrus-cli --help.\n";
    }
}
