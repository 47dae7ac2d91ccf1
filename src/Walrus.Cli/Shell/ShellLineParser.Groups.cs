using Walrus.Cli.Groups;

namespace Walrus.Cli.Shell;

internal static partial class ShellLineParser
{
    private static ShellLine ParseGroup(ShellVerbInfo info, ReadOnlySpan<char> rest)
    {
        if (!TryTakeTopic(info, ref rest, out var name, out var mistake))
        {
            return mistake;
        }

        var words = Words(rest);
        if (words.Length == 0 || !CursorName.TryParse(words[0], out _))
        {
            return Invalid($"{info.Word} requires a group: {info.Usage}");
        }

        return IsGroupLine(info.Verb, words)
            ? new ShellLine(new ShellCommand(info.Verb, name, Words: words), Error: null)
            : Invalid($"{info.Word} has invalid arguments: {info.Usage}");
    }

    /// <summary>Validates the arguments after the group name.</summary>
    private static bool IsGroupLine(ShellVerb verb, string[] words) => verb switch
    {
        ShellVerb.Take or ShellVerb.Receive =>
            words.Length == 1 || (words.Length == 2 && TryNumber(words[1], 1, QueueLimits.EntriesMax, out _)),
        ShellVerb.Ack or ShellVerb.Release or ShellVerb.Reject => words.Length > 1,
        ShellVerb.Extend => words.Length > 2 && DurationText.ParseTimeout(words[1]) is not null,
        ShellVerb.Seek => words.Length is 2 or 3 && GroupsCommand.PlaceOf(words[1]) is not null
            && (words.Length == 2 || TryNumber(words[2], 0, PartitionNumber.PartitionsMax - 1, out _)),
        _ => words.Length == 1,
    };
}
