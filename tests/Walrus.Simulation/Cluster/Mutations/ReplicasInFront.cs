using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Simulation.Cluster;

/// <summary>Wraps a node's replicas, and forwards every call that an injected bug does not override.</summary>
internal class ReplicasInFront(ISegmentReplicas right) : ISegmentReplicas
{
    protected ISegmentReplicas Right => right;

    public virtual IReadOnlyList<ReplicaGap> Gaps => right.Gaps;

    public bool IsSettled => right.IsSettled;

    public Offset? FindStableEnd(SegmentId segment) => right.FindStableEnd(segment);

    public IReadOnlyList<SegmentId> Damaged => right.Damaged;

    public virtual ReplicaExtent? Find(SegmentId segment) => right.Find(segment);

    public virtual BatchReadResult? Read(SegmentId segment, Offset from, Offset end, int bytesMax, bool areStored = false) =>
        right.Read(segment, from, end, bytesMax, areStored);

    public (Offset Offset, EntryTimestamp Time)? FindTime(SegmentId segment, EntryTimestamp time, Offset end) =>
        right.FindTime(segment, time, end);

    public void Observe(Action<SegmentId> observer) => right.Observe(observer);

    public void SetWatchCheck(Func<NodeId, SegmentId, bool> isWatched) => right.SetWatchCheck(isWatched);

    public ValueTask CommittedBeyondAsync(SegmentId segment, Offset seen, CancellationToken cancellationToken) =>
        right.CommittedBeyondAsync(segment, seen, cancellationToken);

    public virtual ValueTask<SealResponse> SealAsync(SegmentId segment, SegmentEpoch epoch, CancellationToken cancellationToken) =>
        right.SealAsync(segment, epoch, cancellationToken);

    public virtual ValueTask<SealResponse> CompleteAsync(
        SegmentId segment, SegmentEpoch epoch, Offset expected, ReadOnlyMemory<byte> batches, CancellationToken cancellationToken) =>
        right.CompleteAsync(segment, epoch, expected, batches, cancellationToken);

    public bool AcceptsLeader(SegmentId segment, SegmentEpoch epoch) => right.AcceptsLeader(segment, epoch);

    public void MarkDamaged(SegmentId segment, StorageException damage) => right.MarkDamaged(segment, damage);

    public ValueTask<Offset> FillAsync(SegmentId segment, Offset expected, CopiedBatches batches, CancellationToken cancellationToken) =>
        right.FillAsync(segment, expected, batches, cancellationToken);

    public void KeepDuringCopy(SegmentId segment) => right.KeepDuringCopy(segment);

    public bool IsPendingOutput(SegmentId segment) => right.IsPendingOutput(segment);

    public ReplicaStats? Describe(SegmentId segment) => right.Describe(segment);

    public virtual ReplicaAges? AgesOf(SegmentId segment, long bytesKept) => right.AgesOf(segment, bytesKept);

    public long BytesOf(SegmentId segment) => right.BytesOf(segment);
}
