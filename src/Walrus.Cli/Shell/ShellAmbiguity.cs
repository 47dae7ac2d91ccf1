using Walrus.Cli.Infrastructure;

namespace Walrus.Cli.Shell;

/// <summary>Detects lines that mean something else in this shell than on a command line.</summary>
internal static class ShellWarnings
{
    private static readonly string[] PutOptions = ["--key", "-k", "--header", "-H", "--null", "--retry-for"];

    /// <summary>Returns a warning or null. <paramref name="command"/> is null if the line is not a protocol command.</summary>
    public static string? Find(string line, ShellCommand? command)
    {
        var unquoted = line.Split('"').Where(static (_, index) => index % 2 == 0).SelectMany(static part => part.Split(' '));
        return command switch
        {
            { Verb: ShellVerb.Put } when unquoted.Any(static word => PutOptions.Contains(word.Split('=')[0])) =>
                "PUT stores the rest of the line as the value, including options: to use them, run `walrus-cli put` outside the shell",
            { Topic: { } topic } when Arguments.LooksLikeOption(topic) => $"'{topic}' is read as the topic's name",
            not { Verb: ShellVerb.Put } when unquoted.Any(static word => word.StartsWith('\'')) =>
                "single quotes are part of the argument in this shell: omit them, or use double quotes",
            _ => null,
        };
    }
}
