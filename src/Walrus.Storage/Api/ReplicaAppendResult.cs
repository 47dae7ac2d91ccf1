namespace Walrus.Storage;

/// <summary>Whether batches of another node's log were taken over.</summary>
public enum ReplicaAppendOutcome
{
    /// <summary>All of them.</summary>
    Appended,

    /// <summary>None: they do not begin where this log ended when their turn came, or not where they were said to.</summary>
    WrongOffset,
}

/// <summary>What <see cref="PartitionLog.AppendReplicaAsync(Offset, ReadOnlySpan{byte}, CancellationToken)"/> did.</summary>
/// <param name="Outcome">Whether the batches were taken over.</param>
/// <param name="End">The log's end behind it: what the next batches have to begin with.</param>
/// <param name="Reached">How far what was appended had got; of no meaning when nothing was.</param>
public readonly record struct ReplicaAppendResult(ReplicaAppendOutcome Outcome, Offset End, Durability Reached);

/// <summary>Entries from an offset on, up to the next such place, are in a store for so long.</summary>
/// <param name="From">The first of them.</param>
/// <param name="Age">How long the youngest of them is.</param>
public readonly record struct StoredAge(Offset From, TimeSpan Age);

/// <summary>What the node that gives batches says about them, beside their bytes.</summary>
public readonly record struct ReplicaOrigin
{
    /// <summary>
    /// True when offsets may be left out before the first batch and between two, because they never had an entry. False refuses that: then something is missing.
    /// </summary>
    public bool MayLeaveOut { get; init; }

    /// <summary>True when the other node has looked at every entry of compressed batches, which are then not inflated for it once more.</summary>
    public bool HasInflated { get; init; }

    /// <summary>
    /// How long ago the other node's store got them, in the order of offsets: a copy is as old as its original, so that retention treats both alike (<see cref="PartitionLog.AgesOf"/>). Null for entries that are new.
    /// </summary>
    public IReadOnlyList<StoredAge>? Ages { get; init; }
}
