using Walrus.Protocol;

namespace Walrus.Cli.Shell;

/// <summary>Tab completion for the shell.</summary>
internal static class ShellCompletions
{
    /// <summary>
    /// Returns the commands, topics or settings that complete <paramref name="word"/>. Commands are suggested in the letter case that the
    /// user is typing.
    /// </summary>
    public static IReadOnlyList<string> For(string before, string word, IReadOnlyCollection<string> topics)
    {
        var earlier = before.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        if (earlier.Length == 0)
        {
            return Commands(word);
        }

        if (!ShellVerbs.TryFind(earlier[0], out var info))
        {
            return [];
        }

        if (info.Verb == ShellVerb.Defaults || (info.Verb == ShellVerb.Configure && earlier.Length > 1))
        {
            return
            [
                .. SettingNames.All.Select(name => name + "=").Where(name => name.StartsWith(word, StringComparison.OrdinalIgnoreCase)),
            ];
        }

        if (earlier.Length > 1)
        {
            return [];
        }

        if (info.Verb == ShellVerb.Help)
        {
            return Commands(word);
        }

        return info.TakesTopic
            ? [.. topics.Where(topic => topic.StartsWith(word, StringComparison.Ordinal)).Order(StringComparer.Ordinal)]
            : [];
    }

    private static string[] Commands(string word)
    {
        var small = word.Any(char.IsAsciiLetterLower);
        return [.. ShellVerbs.All
            .Where(info => info.Word.StartsWith(word, StringComparison.OrdinalIgnoreCase))
            .Select(info => small ? info.Word.ToLowerInvariant() : info.Word)];
    }
}
