using System.Diagnostics.CodeAnalysis;

namespace Walrus.Cli.Shell;

/// <summary>Describes a shell command for parsing, completion and help.</summary>
internal sealed record ShellVerbInfo(ShellVerb Verb, string Word, string Usage, string Summary, string Example, bool TakesTopic);

/// <summary>The table of the shell's commands.</summary>
internal static class ShellVerbs
{
    /// <summary>False for destructive commands, which are never suggested as the correction of a typo.</summary>
    public static bool IsHarmless(string word) =>
        word.ToUpperInvariant() is not ("TRIM" or "DELETE" or "DELETE-OFFSETS" or "REMOVE" or "FORGET" or "REJECT");

    /// <summary>All commands, in help order.</summary>
    public static IReadOnlyList<ShellVerbInfo> All { get; } =
    [
        new(
            ShellVerb.Register,
            "REGISTER",
            "REGISTER <topic> [partitions]",
            "create a topic (no error when it exists)",
            "REGISTER logs",
            TakesTopic: true),
        new(
            ShellVerb.Put,
            "PUT",
            "PUT <topic> <payload>",
            "append a record: the rest of the line, or a double-quoted string",
            "PUT logs \"hello world\"",
            TakesTopic: true),
        new(ShellVerb.Get, "GET", "GET <topic>", "consume the next record through the topic's shared cursor", "GET logs", TakesTopic: true),
        new(
            ShellVerb.Fetch,
            "FETCH",
            "FETCH <topic> <segment> <index> [partition]",
            "read a record without consuming it",
            "FETCH logs 1 0",
            TakesTopic: true),
        new(ShellVerb.State, "STATE", "STATE <topic>", "show a topic's segments and their leaders", "STATE logs", TakesTopic: true),
        new(ShellVerb.Metrics, "METRICS", "METRICS", "show the Raft state of the connected node", "METRICS", TakesTopic: false),
        new(ShellVerb.Topics, "TOPICS", "TOPICS", "list the topics", "TOPICS", TakesTopic: false),
        new(
            ShellVerb.Describe,
            "DESCRIBE",
            "DESCRIBE <topic>",
            "show a topic's settings, segments and replicas",
            "DESCRIBE logs",
            TakesTopic: true),
        new(
            ShellVerb.Configure,
            "CONFIGURE",
            "CONFIGURE <topic> <setting=value>...",
            "change a topic's settings; =default restores the cluster default",
            "CONFIGURE logs retention_age=7d",
            TakesTopic: true),
        new(ShellVerb.Delete, "DELETE", "DELETE <topic>", "permanently delete a topic and its records", "DELETE logs", TakesTopic: true),
        new(
            ShellVerb.Trim,
            "TRIM",
            "TRIM <topic> <segment> [partition]",
            "permanently delete the segments before the given one",
            "TRIM logs 7",
            TakesTopic: true),
        new(
            ShellVerb.Cluster,
            "CLUSTER",
            "CLUSTER",
            "show the Raft leader, the nodes and replication health",
            "CLUSTER",
            TakesTopic: false),
        new(
            ShellVerb.Defaults,
            "DEFAULTS",
            "DEFAULTS [setting=value]...",
            "show or change the default topic settings",
            "DEFAULTS replication_factor=3",
            TakesTopic: false),
        new(ShellVerb.Drain, "DRAIN", "DRAIN <node>", "move leadership and replicas off a node", "DRAIN 3", TakesTopic: false),
        new(ShellVerb.Undrain, "UNDRAIN", "UNDRAIN <node>", "cancel a drain", "UNDRAIN 3", TakesTopic: false),
        new(ShellVerb.Remove, "REMOVE", "REMOVE <node> [force]", "drain a node, then remove it", "REMOVE 3", TakesTopic: false),
        new(
            ShellVerb.Take,
            "TAKE",
            "TAKE <topic> <group> [count]",
            "print records for a group, and acknowledge them",
            "TAKE logs billing",
            TakesTopic: true),
        new(
            ShellVerb.Receive,
            "RECEIVE",
            "RECEIVE <topic> <group> [count]",
            "receive records for a group; acknowledge them within 30 s",
            "RECEIVE logs billing 10",
            TakesTopic: true),
        new(
            ShellVerb.Ack,
            "ACK",
            "ACK <topic> <group> <receipt>...",
            "acknowledge received records",
            "ACK logs billing 0.17.1.5",
            TakesTopic: true),
        new(
            ShellVerb.Release,
            "RELEASE",
            "RELEASE <topic> <group> <receipt>...",
            "release received records for redelivery",
            "RELEASE logs billing 0.17.1.5",
            TakesTopic: true),
        new(
            ShellVerb.Reject,
            "REJECT",
            "REJECT <topic> <group> <receipt>...",
            "send received records to the dead letters",
            "REJECT logs billing 0.17.1.5",
            TakesTopic: true),
        new(
            ShellVerb.Extend,
            "EXTEND",
            "EXTEND <topic> <group> <time> <receipt>...",
            "extend the visibility timeout of received records",
            "EXTEND logs billing 2m 0.17.1.5",
            TakesTopic: true),
        new(
            ShellVerb.Seek,
            "SEEK",
            "SEEK <topic> <group> start|end|<offset> [partition]",
            "reset a group's offsets",
            "SEEK logs billing start",
            TakesTopic: true),
        new(ShellVerb.Group, "GROUP", "GROUP <topic> <group>", "show a group's offsets and lag", "GROUP logs billing", TakesTopic: true),
        new(ShellVerb.Groups, "GROUPS", "GROUPS <topic>", "list a topic's groups", "GROUPS logs", TakesTopic: true),
        new(ShellVerb.Forget, "FORGET", "FORGET <topic> <group>", "delete a group", "FORGET logs billing", TakesTopic: true),
        new(ShellVerb.Help, "HELP", "HELP [command]", "explain the commands, or one of them", "HELP PUT", TakesTopic: false),
        new(ShellVerb.Exit, "EXIT", "EXIT", "exit the shell (also QUIT or Ctrl-D)", "EXIT", TakesTopic: false),
        new(ShellVerb.Exit, "QUIT", "QUIT", "exit the shell (also EXIT or Ctrl-D)", "QUIT", TakesTopic: false),
    ];

    /// <summary>Finds a command by its case-insensitive keyword.</summary>
    public static bool TryFind(ReadOnlySpan<char> word, [NotNullWhen(true)] out ShellVerbInfo? info)
    {
        foreach (var candidate in All)
        {
            if (word.Equals(candidate.Word, StringComparison.OrdinalIgnoreCase))
            {
                info = candidate;
                return true;
            }
        }

        info = null;
        return false;
    }
}
