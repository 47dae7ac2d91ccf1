using Walrus.Cli.Infrastructure;

namespace Walrus.Cli.Shell;

/// <summary>Detects lines that mean something else in this shell than on a command line.</summary>
internal static class ShellAmbiguity
{
    private static readonly string[] PutOptions = ["--key", "-k", "--header", "-H", "--null", "--retry-for"];

    /// <summary>Returns an error or null. <paramref name="command"/> is null if the line is not a protocol command.</summary>
    public static string? Find(string line, ShellCommand? command)
    {
        var unquoted = line.Split('"').Where(static (_, index) => index % 2 == 0).SelectMany(static part => part.Split(' '));
        return command switch
        {
            { Verb: ShellVerb.Put } when unquoted.Any(static word => PutOptions.Contains(word.Split('=')[0])) =>
                "PUT takes no options in this shell: run `walrus-cli put` outside it, or put the whole value in double quotes",
            { Topic: { } topic } when Arguments.LooksLikeOption(topic) => $"'{topic}' is not an option here: put the topic's name first",
            not { Verb: ShellVerb.Put } when unquoted.Any(static word => word.StartsWith('\'')) =>
                "single quotes are part of the argument in this shell: omit them, or use double quotes",
            _ => null,
        };
    }
}
