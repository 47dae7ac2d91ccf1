namespace Walrus.Storage;

/// <summary>Whether batches from another node's log were appended.</summary>
public enum ReplicaAppendOutcome
{
    /// <summary>All of them.</summary>
    Appended,

    /// <summary>Nothing was appended: the batches do not begin at this log's end, or not at the stated offset.</summary>
    WrongOffset,
}

/// <summary>What <see cref="PartitionLog.AppendReplicaAsync(Offset, ReadOnlySpan{byte}, CancellationToken)"/> did.</summary>
/// <param name="Outcome">Whether the batches were taken over.</param>
/// <param name="End">The log's end afterwards: the offset that the next batches must begin with.</param>
/// <param name="Reached">The durability of what was appended; meaningless when nothing was.</param>
public readonly record struct ReplicaAppendResult(ReplicaAppendOutcome Outcome, Offset End, Durability Reached);

/// <summary>How long the entries from an offset on, up to the next such offset, have been stored.</summary>
/// <param name="From">The first of them.</param>
/// <param name="Age">How long the youngest of them is.</param>
public readonly record struct StoredAge(Offset From, TimeSpan Age);

/// <summary>What the sending node states about replicated batches.</summary>
public readonly record struct ReplicaOrigin
{
    /// <summary>
    /// True when offsets that never had an entry may be skipped before the first batch and between batches. False rejects such gaps as missing data.
    /// </summary>
    public bool MayLeaveOut { get; init; }

    /// <summary>True when the sending node has validated every entry of compressed batches, so they are not decompressed again.</summary>
    public bool HasInflated { get; init; }

    /// <summary>
    /// How long ago the sending node stored them, in offset order: a copy is as old as its original, so that retention treats both alike
    /// (<see cref="PartitionLog.AgesOf"/>). Null for new entries.
    /// </summary>
    public IReadOnlyList<StoredAge>? Ages { get; init; }
}
