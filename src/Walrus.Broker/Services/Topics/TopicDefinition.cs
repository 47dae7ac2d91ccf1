using System.Collections.Immutable;
using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Services;

/// <summary>A topic to create.</summary>
internal sealed record TopicDefinition(TopicName Name, int Partitions)
{
    public TopicConfiguration Configuration { get; init; } = TopicConfiguration.Default;

    /// <summary>The replicas of each partition, or null to place them automatically.</summary>
    public ImmutableArray<SegmentAssignment>? Assignments { get; init; }

    /// <summary>The start offset of each partition of a restored topic.</summary>
    public ImmutableArray<Offset>? Starts { get; init; }

    /// <summary>The original UUID of a topic that is recovered from tiered storage. Null for a new topic.</summary>
    public TopicUuid? Uuid { get; init; }

    /// <inheritdoc cref="CreateTopic.FirstSegments"/>
    public ImmutableArray<SegmentNumber> FirstSegments { get; init; } = [];

    /// <summary>If true, an existing topic with a different partition count is not an error.</summary>
    public bool AcceptsAnyCount { get; init; } = true;

    /// <summary>If true, the partitions are placed but the topic is not created.</summary>
    public bool IsDryRun { get; init; }

    /// <summary>In a dry run, the partition count of a schedule's target that the same request would have created.</summary>
    public int? PlannedTargetPartitions { get; init; }
}

/// <summary>The result of creating a topic. If the topic already existed, the UUID and the assignments were not used.</summary>
internal sealed record TopicCreationResult(TopicUuid Uuid, ImmutableArray<SegmentAssignment> Assignments, bool AlreadyExisted);

/// <summary>The result of a trim, with the partition's metadata from before the trim.</summary>
internal readonly record struct TrimOutcome(PartitionMetadata Before, bool HasFreed);

/// <summary>A partition's high watermark, and its last stable offset if the cluster has transactions.</summary>
internal readonly record struct PartitionEnd(Offset HighWatermark, Offset? Stable);
