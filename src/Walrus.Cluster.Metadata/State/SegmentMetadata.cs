namespace Walrus.Cluster.Metadata;

/// <summary>The lifecycle state of a segment.</summary>
public enum SegmentStatus
{
    /// <summary>The leader accepts appends.</summary>
    Open = 0,

    /// <summary>A failover is determining the end offset. Appends are rejected.</summary>
    Sealing = 1,

    /// <summary>The end offset is final.</summary>
    Sealed = 2,
}

/// <summary>A contiguous offset range of a partition, written by one leader incarnation to one replica set.</summary>
public sealed record SegmentMetadata
{
    /// <summary>The segment's sequence number within its partition.</summary>
    public required SegmentNumber Number { get; init; }

    /// <summary>The cluster-wide unique segment ID. <see cref="SegmentSerial.None"/> at format level 0.</summary>
    public SegmentSerial Serial { get; init; }

    /// <summary>The leader epoch that Kafka clients see.</summary>
    public required LeaderEpoch LeaderEpoch { get; init; }

    /// <summary>The segment's latest fencing epoch.</summary>
    public required SegmentEpoch Epoch { get; init; }

    /// <summary>
    /// The only node that may append to the segment, with its incarnation (start counter). The node loses this right when it restarts.
    /// </summary>
    public required NodeIncarnation Leader { get; init; }

    /// <summary>
    /// The replica nodes. Fixed while the segment is open. A failover may add one node, and replica repair may change the set once the
    /// segment is sealed. Empty if the segment exists only in the object store.
    /// </summary>
    public required ReplicaSet Replicas { get; init; }

    /// <summary>Open, sealing or sealed.</summary>
    public SegmentStatus Status { get; init; }

    /// <summary>The segment's base offset: the first offset of its range.</summary>
    public required Offset Base { get; init; }

    /// <summary>The number of offsets in a sealed segment, or 0 if unsealed. The last offset always has a record.</summary>
    public long SealedLength { get; init; }

    /// <summary>The number of offsets in the segment that have no record.</summary>
    public long Holes { get; init; }

    /// <summary>The statistics recorded when the segment was sealed.</summary>
    public SealedSegmentStats Facts { get; init; }

    /// <summary>The node that runs the failover while this segment is being sealed; otherwise none.</summary>
    public NodeIncarnation Coordinator { get; init; }

    /// <summary>True if the segment may contain idempotent batches. Set before the first one, and never cleared.</summary>
    public bool IsSequenced { get; init; }

    /// <summary>
    /// True for an empty sealed segment that was never open. It reserves a segment number for the output of a compaction pass.
    /// </summary>
    public bool IsSlot { get; init; }

    /// <summary>The segment's copy in the object store, or null.</summary>
    public SegmentObject? Object { get; init; }

    internal SegmentOrigin Origin { get; init; }

    /// <summary>True if the segment has no replicas. Its records, if it has any, are only in <see cref="Object"/>.</summary>
    public bool IsRemote => Replicas.Count == 0;

    /// <summary>True once the length is fixed.</summary>
    public bool IsSealed => Status == SegmentStatus.Sealed;

    /// <summary>The end offset (exclusive), or null until the segment is sealed.</summary>
    public Offset? SealedEnd => IsSealed ? Base + SealedLength : null;

    /// <summary>The record count of a sealed segment, or 0 if unsealed.</summary>
    public long SealedEntries => SealedLength - Holes;

    /// <summary>The size of one replica in bytes. Null unless the segment is sealed and its size was recorded.</summary>
    public long? KnownBytes => IsSealed && SealedLength == 0 ? 0 : Facts.Bytes;
}

/// <summary>Leader and replicas of a new segment. The leader is one of the replicas.</summary>
public sealed record SegmentAssignment(NodeIncarnation Leader, ReplicaSet Replicas);
