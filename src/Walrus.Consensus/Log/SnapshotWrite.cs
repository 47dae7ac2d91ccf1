namespace Walrus.Consensus;

/// <summary>
/// A received snapshot chunk to store at byte offset <paramref name="Position"/>. Chunks are contiguous. Offset 0 discards any earlier
/// partial snapshot.
/// </summary>
public readonly record struct SnapshotWrite(Snapshot Snapshot, long Position, ReadOnlyMemory<byte> Data);
