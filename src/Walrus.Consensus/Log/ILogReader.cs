namespace Walrus.Consensus;

/// <summary>
/// Gives the Raft core synchronous access to the persisted log and snapshot. Reads reflect exactly the <see cref="Ready"/> batches
/// processed so far. A failed read throws, which stops the node.
/// </summary>
public interface ILogReader
{
    /// <summary>
    /// The position just before the first entry that is still there: where the log was compacted, or <see cref="LogPosition.Zero"/>.
    /// </summary>
    LogPosition Base { get; }

    /// <summary>The last persisted entry; the index of <see cref="Base"/> when there is none.</summary>
    LogIndex Last { get; }

    /// <summary>
    /// The latest durable snapshot, between <see cref="Base"/> and <see cref="Last"/> inclusive, or null. If a crash interrupted a snapshot
    /// install, the host must finish resetting the log before starting the core.
    /// </summary>
    Snapshot? Snapshot { get; }

    /// <summary>
    /// Adds the entries from <paramref name="from"/> through <paramref name="through"/> (inclusive, both persisted) to
    /// <paramref name="into"/>; stops early once <paramref name="bytesMax"/> are reached, but adds at least one.
    /// </summary>
    void Read(LogIndex from, LogIndex through, long bytesMax, List<LogEntry> into);

    /// <summary>
    /// Reads snapshot data at <paramref name="position"/> and returns the byte count. A short read means that a newer snapshot has replaced
    /// this one.
    /// </summary>
    int ReadSnapshot(Snapshot snapshot, long position, Span<byte> into);
}
