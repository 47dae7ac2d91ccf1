using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Simulation.Cluster;

/// <summary>Wraps the sealed replicas for scrubbing and repair, and forwards every call that an injected bug does not override.</summary>
internal class SealedCopiesInFront(ISealedReplicas right) : ISealedReplicas
{
    public IReadOnlyList<SegmentId> ToScrub => right.ToScrub;

    public virtual SealedPiece Check(SegmentId segment, Offset? from, int bytesMax) => right.Check(segment, from, bytesMax);

    public void MarkDamaged(SegmentId segment, StorageException damage) => right.MarkDamaged(segment, damage);

    public virtual ValueTask<SealedReplacement?> BeginReplacementAsync(SegmentId segment, CancellationToken cancellationToken) =>
        right.BeginReplacementAsync(segment, cancellationToken);

    public ValueTask<Offset> FillReplacementAsync(
        SegmentId segment, Offset expected, CopiedBatches batches, CancellationToken cancellationToken) =>
        right.FillReplacementAsync(segment, expected, batches, cancellationToken);

    public ValueTask<bool> ReplaceAsync(SegmentId segment, CancellationToken cancellationToken) =>
        right.ReplaceAsync(segment, cancellationToken);

    public bool ServeDamaged(SegmentId segment) => right.ServeDamaged(segment);
}
