using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>Access to this node's segment replicas for reads, sealing and repair.</summary>
public interface ISegmentReplicas
{
    /// <summary>Returns the local replica's offsets, or null if there is no usable replica.</summary>
    ReplicaExtent? Find(SegmentId segment);

    /// <summary>
    /// Returns the last stable offset: the first offset of the oldest transaction whose marker is not committed yet, or else the high
    /// watermark. Returns null if this node does not lead the segment. Also returns null if the leader has not recovered its open
    /// transactions yet; the call then starts that recovery.
    /// </summary>
    Offset? FindStableEnd(SegmentId segment);

    /// <summary>
    /// Reads about <paramref name="bytesMax"/> bytes of batches, starting with the batch that contains <paramref name="from"/>. The last
    /// batch may cross the exclusive <paramref name="end"/>. Returns null if there is nothing to read. <paramref name="areStored"/> keeps
    /// batches compressed.
    /// </summary>
    /// <exception cref="StorageException">The replica cannot be read.</exception>
    BatchReadResult? Read(SegmentId segment, Offset from, Offset end, int bytesMax, bool areStored = false);

    /// <summary>
    /// Finds the first record below <paramref name="end"/> with a timestamp of at least <paramref name="time"/>, or returns null.
    /// </summary>
    /// <exception cref="StorageException">The replica cannot be read.</exception>
    (Offset Offset, EntryTimestamp Time)? FindTime(SegmentId segment, EntryTimestamp time, Offset end);

    /// <summary>
    /// Registers a callback for every replica whose high watermark may have advanced. It runs on the commit path and must not block. Call
    /// before the host starts.
    /// </summary>
    void Observe(Action<SegmentId> observer);

    /// <summary>
    /// Registers a callback that returns whether readers on a follower are waiting for a segment. If none are, the leader may delay that
    /// follower's high watermark update until its next message. The callback runs on the commit path. Call before replication starts.
    /// </summary>
    void SetWatchCheck(Func<NodeId, SegmentId, bool> isWatched);

    /// <summary>
    /// Waits until the high watermark exceeds <paramref name="seen"/>, or the replica is sealed or deleted. Returns immediately without a
    /// local replica.
    /// </summary>
    ValueTask CommittedBeyondAsync(SegmentId segment, Offset seen, CancellationToken cancellationToken);

    /// <summary>
    /// Durably fences the replica at <paramref name="epoch"/> and returns its end offset. The replica then rejects its leader and all lower
    /// epochs. Repeating the call returns the current end. Possible data loss is reported as <see cref="SealStatus.MaybeTruncated"/>. A
    /// node outside the replica set creates an empty replica, which the failover can fill.
    /// </summary>
    /// <exception cref="StorageException">The fence could not be made durable.</exception>
    ValueTask<SealResponse> SealAsync(SegmentId segment, SegmentEpoch epoch, CancellationToken cancellationToken);

    /// <summary>
    /// True if this replica still accepts the leader of <paramref name="epoch"/>. On a follower, this means that no failover has fenced it
    /// with a higher epoch. On the leader, it means that it accepts appends in that epoch. False if this node cannot be sure: it has no
    /// replica, its disk was replaced, it is a restarted leader, or its metadata has not caught up.
    /// </summary>
    bool AcceptsLeader(SegmentId segment, SegmentEpoch epoch);

    /// <summary>Durably appends missing records to a replica that is fenced at <paramref name="epoch"/>.</summary>
    /// <exception cref="StorageException">The batches could not be stored.</exception>
    ValueTask<SealResponse> CompleteAsync(
        SegmentId segment, SegmentEpoch epoch, Offset expected, ReadOnlyMemory<byte> batches, CancellationToken cancellationToken);

    /// <summary>The missing or incomplete replicas of sealed segments, as of the last reconciliation. Unordered.</summary>
    IReadOnlyList<ReplicaGap> Gaps { get; }

    /// <summary>Finds <see cref="Gaps"/> one at a time. A node that returns after an outage can have one in every partition.</summary>
    IEnumerable<ReplicaGap> EnumerateGaps() => Gaps;

    /// <summary>False until the node has applied metadata after startup. <see cref="Gaps"/> is unreliable until then.</summary>
    bool IsSettled { get; }

    /// <summary>The corrupt replicas that are not replaced yet. Unordered.</summary>
    IReadOnlyList<SegmentId> Damaged { get; }

    /// <summary>
    /// Stops reads from a corrupt sealed replica until it is replaced. Reads continue if no other replica is available. An open
    /// segment is sealed first. Ignores other errors than corruption. Thread-safe and non-blocking.
    /// </summary>
    void MarkDamaged(SegmentId segment, StorageException damage);

    /// <summary>
    /// Appends missing records to a sealed replica, creating it if needed, and flushes it. Drops records beyond the sealed end. Returns the
    /// new end offset, which a concurrent caller may have changed.
    /// </summary>
    /// <exception cref="StorageException">The batches could not be stored.</exception>
    ValueTask<Offset> FillAsync(SegmentId segment, Offset expected, CopiedBatches batches, CancellationToken cancellationToken);

    /// <summary>
    /// Protects a replica that is not yet assigned to this node from deletion, for <see cref="ClusterTimeouts.CopyKeptMax"/> from now. Does
    /// not protect trimmed or deleted segments.
    /// </summary>
    void KeepDuringCopy(SegmentId segment);

    /// <summary>True if a running compaction pass is writing this segment, according to the metadata that was last applied.</summary>
    bool IsPendingOutput(SegmentId segment);

    /// <summary>Returns the local replica's statistics, or null.</summary>
    ReplicaStats? Describe(SegmentId segment);

    /// <summary>Returns the local replica's approximate size, or 0.</summary>
    long BytesOf(SegmentId segment);

    /// <summary>Returns the replica's retention data, or null if it is missing or incomplete.</summary>
    /// <exception cref="StorageException">The replica is unreadable or was deleted.</exception>
    ReplicaAges? AgesOf(SegmentId segment, long bytesRetained);
}

/// <summary>Record batches from another replica, with their ages for retention. Without ages, the records count as new.</summary>
public readonly record struct CopiedBatches(ReadOnlyMemory<byte> Bytes, IReadOnlyList<StoredAge>? Ages = null);

/// <summary>The offset range that a sealed segment's replica is missing. The end is exclusive.</summary>
public readonly record struct ReplicaGap(SegmentId Segment, Offset From, Offset SealedEnd);

/// <summary>A replica's base offset, log end offset and high watermark. Both ends are exclusive.</summary>
public readonly record struct ReplicaExtent(Offset Base, Offset End, Offset Committed);

/// <summary>The status in a replica's response to a seal request.</summary>
public enum SealStatus
{
    /// <summary>The replica is fenced at the requested epoch, and durable up to <see cref="SealResponse.End"/>.</summary>
    Sealed = 0,

    /// <summary>Rejected: the replica is fenced at the higher epoch <see cref="SealResponse.Promised"/>.</summary>
    Fenced = 1,

    /// <summary>The replica is fenced, but may have lost acknowledged records. <see cref="SealResponse.End"/> is its current end.</summary>
    MaybeTruncated = 2,

    /// <summary>The node does not know the segment yet, or knows it as sealed.</summary>
    NotSealing = 3,

    /// <summary>
    /// The segment's only replica is fenced, and may have lost unflushed records in a crash, which its fsync policy accepts.
    /// </summary>
    SealedAsLeft = 4,
}

/// <summary>
/// A replica's response to a seal request: the status, its durable end offset and the highest epoch at which it is fenced.
/// </summary>
public readonly record struct SealResponse(SealStatus Status, Offset End, SegmentEpoch Promised);
