using Walrus.Protocol;

namespace Walrus.Cli.Shell;

/// <summary>
/// A parsed shell command. For HELP, <paramref name="Topic"/> is the command to explain. For group commands, <paramref name="Words"/> holds
/// the group and the remaining arguments.
/// </summary>
internal sealed record ShellCommand(
    ShellVerb Verb,
    string Topic = "",
    string Payload = "",
    int? Partitions = null,
    int Segment = 0,
    long Index = 0,
    int Partition = 0,
    long Node = 0,
    bool IsForced = false,
    SettingsPatch? Settings = null,
    IReadOnlyList<string>? Words = null);

/// <summary>A parse result: a command, an error, or neither for a blank line or comment.</summary>
internal readonly record struct ShellLine(ShellCommand? Command, string? Error)
{
    /// <summary>True for an empty line or a comment.</summary>
    public bool IsNothing => Command is null && Error is null;
}
