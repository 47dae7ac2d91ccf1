using System.Globalization;

namespace Walrus.Consensus.Runtime;

internal enum StoreTopicKind
{
    /// <summary>Log entries; the offset is the index.</summary>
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

    /// <summary>The value that holds the hard state and references the current topics.</summary>
    public static ValueName State { get; } = new("__raft.state");

    /// <summary>The name of the exclusive lock that a host takes on its engine.</summary>
    public const string Claim = "__raft";

    public static TopicName Of(StoreTopicKind kind, long number) =>
        new((kind == StoreTopicKind.Log ? LogPrefix : SnapshotPrefix) + number.ToString(CultureInfo.InvariantCulture));

    /// <summary>False for a topic that is not Raft's.</summary>
    public static bool TryParse(TopicName name, out StoreTopicKind kind, out long number)
    {
        kind = name.Value.StartsWith(LogPrefix, StringComparison.Ordinal) ? StoreTopicKind.Log : StoreTopicKind.Snapshot;
        string prefix = kind == StoreTopicKind.Log ? LogPrefix : SnapshotPrefix;
        number = 0;
        return name.Value.StartsWith(prefix, StringComparison.Ordinal)
            && long.TryParse(name.Value.AsSpan(prefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out number);
    }
}
