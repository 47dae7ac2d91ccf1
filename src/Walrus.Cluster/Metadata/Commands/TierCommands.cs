using System.Collections.Immutable;

namespace Walrus.Cluster;

/// <summary>Binds the cluster to the object store whose owner object has this random ID. The first commit wins.</summary>
public sealed record BindTier(Guid Tier) : MetadataCommand;

/// <summary>
/// Records a sealed segment's copy in the object store, after the proposer has read that object back. The first commit of each generation
/// wins. <paramref name="Facts"/> must be complete, and fills in the statistics that the segment lacks.
/// </summary>
public sealed record StoreSegment(PartitionId Partition, SegmentNumber Segment, SegmentObject Object, SealedSegmentStats Facts)
    : SegmentCommand(Partition, Segment);

/// <summary>
/// Removes all replicas of segments whose objects the proposer has seen in the object store. Skips a segment if its object has a different
/// generation, or if the segment holds the partition's producer state. Nodes delete the data only after this commits.
/// </summary>
public sealed record DropReplicas(ImmutableArray<StoredSegment> Segments) : MetadataCommand
{
    /// <summary>The maximum number of segments in one command.</summary>
    public const int CountMax = 1_000;
}

/// <summary>A segment and the generation of its object.</summary>
public readonly record struct StoredSegment(PartitionId Partition, SegmentNumber Number, int Generation);

/// <summary>
/// Inserts a lost cluster's segments before the first segment of a rebuilt partition. Their offsets must continue into that segment.
/// Numbers that they leave out become empty segments. Idempotent.
/// </summary>
/// <param name="Partition">A partition that was created with <see cref="CreateTopic.FirstSegments"/>.</param>
/// <param name="Segments">1 to <see cref="CountMax"/> segments in ascending order.</param>
/// <param name="Start">The log start offset, if it lies inside the first of them.</param>
public sealed record AttachSegments(PartitionId Partition, ImmutableArray<AttachedSegment> Segments, Offset Start) : MetadataCommand
{
    /// <summary>The maximum number of segments in one command.</summary>
    public const int CountMax = 1_000;
}

/// <summary>A segment that exists only as an object.</summary>
public sealed record AttachedSegment(
    SegmentNumber Number, Offset Base, Offset End, long Holes, SealedSegmentStats Facts, SegmentObject Object);
