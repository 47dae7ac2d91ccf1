using System.Globalization;

namespace Walrus.Consensus.Runtime;

internal enum StoreTopicKind
{
    /// <summary>A topic that holds Raft log entries. An entry's offset equals its Raft index.</summary>
    Log = 0,

    /// <summary>The chunks of one snapshot.</summary>
    Snapshot = 1,
}

/// <summary>
/// The names of Raft's internal topics and value. The <c>__</c> prefix bars clients from them. Topic numbers are never reused, so leftovers
/// of a crash cannot be mistaken for newer data.
/// </summary>
internal static class StoreNames
{
    private const string LogPrefix = "__raft.log.";
    private const string SnapshotPrefix = "__raft.snapshot.";

    /// <summary>
    /// The key under which the storage engine keeps the Raft term, the vote, and the references to the current log and snapshot.
    /// </summary>
    public static ValueName State { get; } = new("__raft.state");

    /// <summary>The name of the exclusive lock that a Raft instance takes on its storage engine.</summary>
    public const string Claim = "__raft";

    public static TopicName Of(StoreTopicKind kind, long number) =>
        new((kind == StoreTopicKind.Log ? LogPrefix : SnapshotPrefix) + number.ToString(CultureInfo.InvariantCulture));

    /// <summary>Parses the name of a Raft log or snapshot topic. Returns false for any other topic.</summary>
    public static bool TryParse(TopicName name, out StoreTopicKind kind, out long number)
    {
        kind = name.Value.StartsWith(LogPrefix, StringComparison.Ordinal) ? StoreTopicKind.Log : StoreTopicKind.Snapshot;
        string prefix = kind == StoreTopicKind.Log ? LogPrefix : SnapshotPrefix;
        number = 0;
        return name.Value.StartsWith(prefix, StringComparison.Ordinal)
            && long.TryParse(name.Value.AsSpan(prefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out number);
    }
}
