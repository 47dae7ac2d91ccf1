namespace Walrus.Consensus.Runtime;

/// <summary>Decides when to snapshot the state machine and how far to compact the log.</summary>
public sealed record SnapshotPolicy
{
    /// <summary>Entries applied between two snapshots by default.</summary>
    public const int EntriesDefault = 100_000;

    /// <summary>Default bytes applied between snapshots.</summary>
    public const long AfterBytesDefault = 64L * 1024 * 1024;

    /// <summary>
    /// Default number of Raft log entries kept below a snapshot's index, so that a slightly lagging follower needs no snapshot transfer.
    /// </summary>
    public const int EntriesKeptDefault = 10_000;

    /// <summary>A snapshot is due once this many entries have been applied since the last snapshot.</summary>
    public int Entries { get; init; } = EntriesDefault;

    /// <summary>A snapshot is due once this many bytes of entries have been applied since the last snapshot.</summary>
    public long Bytes { get; init; } = AfterBytesDefault;

    /// <summary>
    /// The number of entries retained before the snapshot, so that a slightly lagging follower needs no snapshot transfer.
    /// </summary>
    public int RetainedEntries { get; init; } = EntriesKeptDefault;

    /// <summary>True if a snapshot is due. <paramref name="last"/> is the index of the previous snapshot attempt.</summary>
    public bool IsDue(LogIndex applied, LogIndex last, long bytesSince)
    {
        long entries = applied - last;
        return entries > 0 && (entries >= Entries || bytesSince >= Bytes);
    }

    /// <summary>Returns the last index to discard after a snapshot, or <paramref name="logBase"/> if there is nothing to discard.</summary>
    public LogIndex CompactThrough(LogIndex snapshot, LogIndex logBase) =>
        LogIndex.Max(logBase, new LogIndex(snapshot.Value - RetainedEntries));

    internal void Check()
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(Entries, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(Bytes, 1);
        ArgumentOutOfRangeException.ThrowIfNegative(RetainedEntries);
    }
}
