namespace Walrus.Storage;

/// <summary>Whether batches from another node's log were appended.</summary>
public enum ReplicaAppendOutcome
{
    /// <summary>All batches were appended.</summary>
    Appended,

    /// <summary>
    /// Nothing was appended, because the batches' first offset differs from this log's end offset or from the expected offset.
    /// </summary>
    WrongOffset,
}

/// <summary>The result of appending replicated batches.</summary>
/// <param name="Outcome">Whether the batches were appended.</param>
/// <param name="End">The resulting log end offset.</param>
/// <param name="Reached">The durability reached. Undefined if nothing was appended.</param>
public readonly record struct ReplicaAppendResult(ReplicaAppendOutcome Outcome, Offset End, Durability Reached);

/// <summary>
/// The age of the entries from offset <paramref name="From"/> up to the start of the next <see cref="StoredAge"/> in a list.
/// </summary>
/// <param name="From">The range's first offset.</param>
/// <param name="Age">The time since the newest entry in the range was stored.</param>
public readonly record struct StoredAge(Offset From, TimeSpan Age);

/// <summary>Metadata that the source node supplies with replicated batches.</summary>
public readonly record struct ReplicaOrigin
{
    /// <summary>
    /// True to accept offset gaps before the first batch and between batches. If false, such gaps are rejected as missing data.
    /// </summary>
    public bool MayLeaveOut { get; init; }

    /// <summary>True when the sending node has validated every entry of compressed batches, so they are not decompressed again.</summary>
    public bool HasInflated { get; init; }

    /// <summary>
    /// The entries' ages on the source node (<see cref="PartitionLog.AgesOf"/>), in offset order. They let time-based retention delete an
    /// entry at the same time on all replicas. Null for newly produced entries.
    /// </summary>
    public IReadOnlyList<StoredAge>? Ages { get; init; }
}
