using Walrus.Cli.Settings;

namespace Walrus.Cli.Shell;

internal static partial class ShellLineParser
{
    private static ShellLine ParseConfigure(ShellVerbInfo info, ReadOnlySpan<char> rest)
    {
        if (!TryTakeTopic(info, ref rest, out var name, out var mistake))
        {
            return mistake;
        }

        return SettingsParser.TryParse(Words(rest), out var patch, out var error)
            ? new ShellLine(new ShellCommand(info.Verb, name, Settings: patch), Error: null)
            : Invalid(error);
    }

    private static ShellLine ParseDefaults(ShellVerbInfo info, ReadOnlySpan<char> rest)
    {
        var words = Words(rest);
        if (words.Length == 0)
        {
            return new ShellLine(new ShellCommand(info.Verb), Error: null);
        }

        return SettingsParser.TryParse(words, out var patch, out var error)
            ? new ShellLine(new ShellCommand(info.Verb, Settings: patch), Error: null)
            : Invalid(error);
    }

    private static ShellLine ParseNode(ShellVerbInfo info, ReadOnlySpan<char> rest)
    {
        rest = rest.TrimStart();
        var node = TakeWord(ref rest);
        var further = rest.Trim();
        var isForced = info.Verb == ShellVerb.Remove && further.Equals("force", StringComparison.OrdinalIgnoreCase);
        return (further.IsEmpty || isForced) && TryNumber(node, 1, Offset.NumberMax, out var number)
            ? new ShellLine(new ShellCommand(info.Verb, Node: number, IsForced: isForced), Error: null)
            : Invalid($"{info.Word} requires a node ID (1 or greater): {info.Usage}");
    }

    private static string[] Words(ReadOnlySpan<char> rest) =>
        rest.ToString().Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
}
