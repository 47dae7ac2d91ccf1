namespace Walrus.Consensus.Runtime;

/// <summary>
/// All persistent Raft state except entries and snapshot data. It is stored as one value, so that term, vote, log and snapshot change
/// atomically.
/// </summary>
internal sealed record StateValue
{
    /// <summary>
    /// The ID of the data directory in which this state was written. A repaired directory has a new ID and may lack log entries.
    /// </summary>
    public required Guid Store { get; init; }

    public required NodeId Node { get; init; }

    public HardState HardState { get; init; }

    /// <summary>The numeric suffix of the storage topic that holds the current Raft log.</summary>
    public required long Log { get; init; }

    /// <summary>The position before the log's first entry.</summary>
    public LogPosition Base { get; init; }

    /// <summary>The initial members if this node bootstrapped the cluster; otherwise empty.</summary>
    public MemberSet Founders { get; init; } = MemberSet.Empty;

    /// <summary>The newest snapshot and the numeric suffix of the storage topic that holds it, or null if there is no snapshot.</summary>
    public (long Number, Snapshot Snapshot)? Snapshot { get; init; }

    /// <summary>The reason why this node may not vote, or null.</summary>
    public string? Loss { get; init; }
}
