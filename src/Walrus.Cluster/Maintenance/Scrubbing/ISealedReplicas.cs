using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>Verifies this node's replicas, and replaces the corrupt ones of sealed segments. Thread-safe.</summary>
public interface ISealedReplicas
{
    /// <summary>An unordered snapshot of the non-empty replicas that are not known to be corrupt.</summary>
    IReadOnlyList<SegmentId> ToScrub { get; }

    /// <summary>
    /// Verifies the checksums of about <paramref name="bytesMax"/> bytes, starting at <paramref name="from"/> or the replica's start.
    /// Schedules a repair if the replica is incomplete.
    /// </summary>
    /// <exception cref="StorageException">The read failed. <see cref="StoreCorruptException"/> indicates corruption.</exception>
    SealedPiece Check(SegmentId segment, Offset? from, int bytesMax);

    /// <inheritdoc cref="ISegmentReplicas.MarkDamaged"/>
    void MarkDamaged(SegmentId segment, StorageException damage);

    /// <summary>Starts or resumes replacing a corrupt replica. Returns null if no replacement is needed.</summary>
    ValueTask<SealedReplacement?> BeginReplacementAsync(SegmentId segment, CancellationToken cancellationToken);

    /// <summary>
    /// Appends batches fetched from another node to the new log that will replace a corrupt replica, and returns that log's end offset.
    /// </summary>
    ValueTask<Offset> FillReplacementAsync(SegmentId segment, Offset expected, CopiedBatches batches, CancellationToken cancellationToken);

    /// <summary>
    /// Switches reads to the replacement, then deletes the corrupt replica. Returns false if the replacement is incomplete or not needed.
    /// </summary>
    ValueTask<bool> ReplaceAsync(SegmentId segment, CancellationToken cancellationToken);

    /// <summary>
    /// Lets a corrupt replica serve its readable records while no intact replica is available. Returns false if it already does, or if the
    /// replica is missing or not corrupt.
    /// </summary>
    bool ServeDamaged(SegmentId segment);
}

/// <summary>The result of verifying one chunk: the next offset, the bytes read and whether it was the last chunk.</summary>
public readonly record struct SealedPiece(Offset Next, int Bytes, bool IsLast)
{
    /// <summary>The result for a deleted or incomplete replica.</summary>
    public static SealedPiece Gone => new(Offset.Zero, 0, IsLast: true);
}

/// <summary>A replacement replica's current end offset and its target end offset.</summary>
public readonly record struct SealedReplacement(Offset End, Offset SealedEnd);
