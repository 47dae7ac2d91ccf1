using System.Collections.Immutable;

namespace Walrus.Cluster.Metadata;

/// <summary>
/// Creates a topic with one open segment per partition. If the topic exists, succeeds without changes unless the partition count differs.
/// </summary>
public sealed record CreateTopic : MetadataCommand
{
    /// <summary>The topic name. The caller must keep clients from using reserved names.</summary>
    public required TopicName Name { get; init; }

    /// <summary>The random topic UUID. If none is given, it is derived from the cluster seed. Format level 0 has no UUIDs.</summary>
    public TopicUuid Uuid { get; init; }

    /// <summary>The leader and replicas of each partition's first segment.</summary>
    public required ImmutableArray<SegmentAssignment> Partitions { get; init; }

    /// <summary>Each partition's first offset, for a restored topic. Empty if all start at 0.</summary>
    public ImmutableArray<Offset> Starts { get; init; } = [];

    /// <summary>
    /// Each partition's first segment number, for a topic that is rebuilt from tiered storage; otherwise empty. The lower numbers are
    /// reserved for <see cref="AttachSegments"/>. Requires <see cref="Starts"/>.
    /// </summary>
    public ImmutableArray<SegmentNumber> FirstSegments { get; init; } = [];

    /// <summary>True if the command should succeed when the topic already exists with a different partition count.</summary>
    public bool AcceptsAnyCount { get; init; }

    /// <summary>The topic's overrides of the cluster defaults.</summary>
    public TopicConfiguration Configuration { get; init; } = TopicConfiguration.Default;
}

/// <summary>Adds partitions to a topic if its partition count is still <paramref name="Present"/>.</summary>
public sealed record AddPartitions(TopicId Topic, int Present, ImmutableArray<SegmentAssignment> Partitions) : MetadataCommand;

/// <summary>
/// Replaces a topic's configuration if its version is still <paramref name="Expected"/>. Idempotent. Does not itself change the replicas of
/// existing segments.
/// </summary>
public sealed record ConfigureTopic(TopicId Topic, ConfigurationVersion Expected, TopicConfiguration Configuration) : MetadataCommand;

/// <summary>Deletes a non-internal topic. It is identified by ID, so that a retry cannot delete a recreated topic.</summary>
public sealed record DeleteTopic(TopicId Topic) : MetadataCommand;

/// <summary>
/// Asks the leaders of a topic's partitions to roll over to other replicas. With <paramref name="SetsFactor"/>, the topic's replication
/// factor follows once they have, so that a cancelled reassignment leaves it unchanged.
/// </summary>
internal sealed record ReassignPartitions(TopicId Topic, ImmutableArray<PartitionReassignment> Partitions, bool SetsFactor = false)
    : MetadataCommand;

/// <summary>A partition's next replicas, with the leader first. No nodes cancel a pending reassignment.</summary>
internal sealed record PartitionReassignment(PartitionNumber Number, ImmutableArray<NodeId> Nodes);
