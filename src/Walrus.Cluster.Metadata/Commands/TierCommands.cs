using System.Collections.Immutable;

namespace Walrus.Cluster.Metadata;

/// <summary>
/// Binds the cluster to one object store for tiered storage. <paramref name="Tier"/> is the random ID stored in that store's <c>owner</c>
/// object. Once a store is bound, any other is rejected.
/// </summary>
public sealed record BindTier(Guid Tier) : MetadataCommand;

/// <summary>
/// Records that a sealed segment has been uploaded to the object store and read back by the proposer. If several uploads have the same
/// <see cref="SegmentObject.Generation"/>, only the first to commit is accepted. <paramref name="Facts"/> must have every statistic set,
/// and supplies those that the segment's metadata lacks.
/// </summary>
public sealed record StoreSegment(PartitionId Partition, SegmentNumber Segment, SegmentObject Object, SealedSegmentStats Facts)
    : SegmentCommand(Partition, Segment);

/// <summary>
/// Removes all replicas of segments that the proposer has verified to be in the object store. Skips a segment if its object has been
/// replaced since (the generation differs), or if its replicas are needed to recover producer state. Nodes delete the data only after this
/// commits.
/// </summary>
public sealed record DropReplicas(ImmutableArray<StoredSegment> Segments) : MetadataCommand
{
    /// <summary>The maximum number of segments in one command.</summary>
    public const int CountMax = 1_000;
}

/// <summary>An uploaded segment, with the <see cref="SegmentObject.Generation"/> of its copy in the object store.</summary>
public readonly record struct StoredSegment(PartitionId Partition, SegmentNumber Number, int Generation);

/// <summary>
/// Rebuilds a partition from tiered storage: inserts segments that a lost cluster uploaded before the partition's first segment. Their
/// offsets must be contiguous with that segment. Missing segment numbers are filled with empty segments. Idempotent.
/// </summary>
/// <param name="Partition">A partition that was created with <see cref="CreateTopic.FirstSegments"/>.</param>
/// <param name="Segments">1 to <see cref="CountMax"/> segments in ascending order.</param>
/// <param name="Start">The log start offset, if it is inside the first of these segments.</param>
public sealed record AttachSegments(PartitionId Partition, ImmutableArray<AttachedSegment> Segments, Offset Start) : MetadataCommand
{
    /// <summary>The maximum number of segments in one command.</summary>
    public const int CountMax = 1_000;
}

/// <summary>A segment that a lost cluster uploaded, and that exists only in the object store.</summary>
public sealed record AttachedSegment(
    SegmentNumber Number, Offset Base, Offset End, long Holes, SealedSegmentStats Facts, SegmentObject Object);
