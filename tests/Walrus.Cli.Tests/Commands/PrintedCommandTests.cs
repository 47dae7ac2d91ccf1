using System.Text.RegularExpressions;
using Walrus.Testing.Programs;
using static Walrus.Cli.Tests.Commands.HelpReference;

namespace Walrus.Cli.Tests.Commands;

/// <summary>Covers the commands in prose and messages. The manual's command blocks are run by Walrus.ReadmeTests.</summary>
public sealed partial class PrintedCommandTests
{
    private readonly Dictionary<string, string> _help = [];

    [Theory]
    [InlineData("docs", "*.md")]
    [InlineData("docs", "*.yml")]
    [InlineData("src", "*.md")]
    [InlineData("src", "*.cs")]
    public async Task Commands_InTheManualAndInMessages_HaveOnlyExistingVerbsAndOptions(string folder, string pattern)
    {
        IEnumerable<string> files = Directory.EnumerateFiles(RepositoryFile.PathOf(folder), pattern, SearchOption.AllDirectories)
            .Where(static path => !path.Split(Path.DirectorySeparatorChar).Intersect(["obj", "bin", "decisions"]).Any());
        string[] commands =
            [.. files.SelectMany(static path => Printed().Matches(File.ReadAllText(path))).Select(one => one.Groups["command"].Value)];

        List<string> wrong = [];
        foreach (string command in commands.Distinct())
        {
            wrong.AddRange(await FindUnknownWordsAsync(command));
        }

        commands.ShouldNotBeEmpty();
        wrong.ShouldBeEmpty();
    }

    [GeneratedRegex(@"`walrus-cli (?<command>[a-z][^`""|]*)", RegexOptions.None, matchTimeoutMilliseconds: -1)]
    private static partial Regex Printed();

    private async Task<IEnumerable<string>> FindUnknownWordsAsync(string command)
    {
        string[] words = command.Split([' ', '\n', '='], StringSplitOptions.RemoveEmptyEntries);
        string path = "";
        foreach (string word in words.TakeWhile(static word => char.IsAsciiLetterLower(word[0])))
        {
            string help = await HelpAsync(path);
            string[] verbs = [.. Rows(help, "Commands:").Concat(Rows(help, "Commands of the original Walrus:")).Select(row => row.Name)];
            if (verbs is [] || (path != "" && help.Contains("\nArguments:", StringComparison.Ordinal) && !IsVerb(word)))
            {
                break;
            }

            if (!IsVerb(word))
            {
                return [$"{word} in {command}"];
            }

            path = $"{path} {word}";

            bool IsVerb(string name) => verbs.Any(usage => usage.Split(' ', ',').Contains(name));
        }

        string[] known = (await HelpAsync(path)).Split(' ', ',', '\n');
        return words.Where(word => word.StartsWith("--", StringComparison.Ordinal) && !known.Contains(word))
            .Select(option => $"{option} in {command}");
    }

    private async Task<string> HelpAsync(string path)
    {
        if (!_help.TryGetValue(path, out string? help))
        {
            help = (await CliHarness.RunOnceAsync([.. path.Split(' ', StringSplitOptions.RemoveEmptyEntries), "--help"])).Out;
            _help[path] = help;
        }

        return help;
    }
}
