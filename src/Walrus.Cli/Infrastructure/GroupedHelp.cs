using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;

namespace Walrus.Cli.Infrastructure;

/// <summary>
/// Lists the subcommands before the options, with optional arguments in brackets. The standard help shows all arguments as required there,
/// and cannot give the commands of the <paramref name="original"/> Walrus a heading of their own.
/// </summary>
internal sealed class GroupedHelp(HelpAction standard, Command[] original) : SynchronousCommandLineAction
{
    public override bool ClearsParseErrors => true;

    public override int Invoke(ParseResult parseResult)
    {
        var (configuration, commands) = (parseResult.InvocationConfiguration, parseResult.CommandResult.Command.Subcommands);
        using var text = new StringWriter();
        (var output, configuration.Output) = (configuration.Output, text);
        var code = standard.Invoke(parseResult);
        configuration.Output = output;

        var sections = text.ToString().ReplaceLineEndings("\n").Split("\n\n", StringSplitOptions.RemoveEmptyEntries).ToList();
        sections.RemoveAll(static section => section.StartsWith("Commands:", StringComparison.Ordinal));
        var visible = commands.Where(static command => !command.Hidden).ToArray();
        var width = visible.Select(static command => UsageOf(command).Length).DefaultIfEmpty().Max();
        sections.InsertRange(
            Math.Max(0, sections.FindIndex(static section => section.StartsWith("Options:", StringComparison.Ordinal))),
            from command in visible
            group $"\n  {UsageOf(command).PadRight(width)}  {command.Description}" by original.Contains(command) into rows
            select (rows.Key ? "Commands of the original Walrus:" : "Commands:") + string.Concat(rows));
        output.WriteLine(string.Join("\n\n", sections).TrimEnd());
        return code;
    }

    private static string UsageOf(Command command) => string.Join(
        ' ',
        command.Arguments.Select(static one => one.Arity.MinimumNumberOfValues == 0 ? $"[<{one.Name}>]" : $"<{one.Name}>")
            .Prepend(string.Join(", ", command.Aliases.Prepend(command.Name))));
}
