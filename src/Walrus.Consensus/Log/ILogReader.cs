namespace Walrus.Consensus;

/// <summary>
/// Gives the Raft core synchronous access to the persisted log and snapshot. Reads reflect exactly the <see cref="Ready"/> batches
/// processed so far. A failed read throws, which stops the node.
/// </summary>
public interface ILogReader
{
    /// <summary>
    /// The position of the last entry that compaction removed, or <see cref="LogPosition.Zero"/> if the log was never compacted.
    /// </summary>
    LogPosition Base { get; }

    /// <summary>The index of the last persisted entry, or the index of <see cref="Base"/> if the log has no entries.</summary>
    LogIndex Last { get; }

    /// <summary>
    /// The latest durable snapshot, or null. Its index is between <see cref="Base"/> and <see cref="Last"/>, inclusive. If a crash
    /// interrupted a snapshot install, the application must finish resetting the log before it creates the <see cref="RaftNode"/>.
    /// </summary>
    Snapshot? Snapshot { get; }

    /// <summary>
    /// Adds the persisted entries from <paramref name="from"/> through <paramref name="through"/> (inclusive) to <paramref name="into"/>.
    /// Stops early once their size reaches <paramref name="bytesMax"/>, but always adds at least one entry.
    /// </summary>
    void Read(LogIndex from, LogIndex through, long bytesMax, List<LogEntry> into);

    /// <summary>
    /// Reads snapshot data at the byte offset <paramref name="position"/> and returns the byte count. Fewer bytes than expected means that
    /// a newer snapshot has replaced <paramref name="snapshot"/>.
    /// </summary>
    int ReadSnapshot(Snapshot snapshot, long position, Span<byte> into);
}
