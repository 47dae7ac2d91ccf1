namespace Walrus.Cluster.Metadata;

/// <summary>
/// A change that a metadata command made. Event names match those in traces and in the TLA+ specification. Rejected and already applied
/// commands emit no events.
/// </summary>
public closed record MetadataEvent;

/// <summary>The cluster was bootstrapped.</summary>
public sealed record ClusterFounded(ClusterId Cluster) : MetadataEvent;

/// <summary>The format level was raised.</summary>
public sealed record LevelRaised(FormatLevel Level) : MetadataEvent;

/// <summary>The cluster configuration changed.</summary>
public sealed record ClusterConfigured(ConfigurationVersion Version, ClusterConfiguration Configuration) : MetadataEvent;

/// <summary>
/// A node registered after starting, so any open segments that it led before need a failover. <paramref name="HasNewStore"/> is true if a
/// known node came back with a new data directory, and so has lost its replicas.
/// </summary>
public sealed record NodeRegistered(NodeMetadata Node, bool IsNew, bool HasNewStore) : MetadataEvent;

/// <summary>A node became eligible to lead and replicate segments.</summary>
public sealed record NodeActivated(NodeId Node) : MetadataEvent;

/// <summary>A node started or stopped draining.</summary>
public sealed record NodeDrainChanged(NodeId Node, bool IsDraining) : MetadataEvent;

/// <summary>A node was permanently removed.</summary>
public sealed record NodeRemoved(NodeId Node) : MetadataEvent;

/// <summary>A block of producer IDs was reserved.</summary>
public sealed record ProducersReserved(ProducerId First, int Count) : MetadataEvent;

/// <summary>An open segment now accepts idempotent writes.</summary>
public sealed record SegmentMarkedSequenced(PartitionId Partition, SegmentNumber Segment) : MetadataEvent;

/// <summary>A topic was created. A <see cref="SegmentOpened"/> event follows for each partition.</summary>
public sealed record TopicCreated(TopicId Topic, TopicName Name, int Partitions) : MetadataEvent;

/// <summary>A topic was deleted.</summary>
public sealed record TopicDeleted(TopicId Topic, TopicName Name) : MetadataEvent;

/// <summary>A topic's configuration changed.</summary>
public sealed record TopicConfigured(TopicId Topic, ConfigurationVersion Version, TopicConfiguration Configuration) : MetadataEvent;

/// <summary>A segment was opened for writes.</summary>
public sealed record SegmentOpened(PartitionId Partition, SegmentMetadata Segment) : MetadataEvent;

/// <summary>
/// A failover of a segment started in a new epoch, which supersedes the segment's leader and any earlier failover attempt.
/// </summary>
public sealed record SealBegan(PartitionId Partition, SegmentNumber Segment, SegmentEpoch Epoch, NodeIncarnation Coordinator)
    : MetadataEvent;

/// <summary>A segment was sealed. <paramref name="IsClean"/> is true for a rollover and false for a failover.</summary>
public sealed record SegmentSealed(PartitionId Partition, SegmentMetadata Segment, bool IsClean) : MetadataEvent;

/// <summary>A sealed segment's replica set changed.</summary>
public sealed record ReplicasChanged(PartitionId Partition, SegmentNumber Segment, ReplicaSet Before, ReplicaSet After) : MetadataEvent;

/// <summary>The output of a compaction pass replaced the segments before it.</summary>
public sealed record PartitionCompacted(PartitionId Partition, CompactionResult Result) : MetadataEvent;

/// <summary>
/// A log start offset advanced into the middle of a segment. If the command also removed segments, <see cref="SegmentsTrimmed"/> comes
/// first.
/// </summary>
public sealed record StartAdvanced(PartitionId Partition, Offset Start) : MetadataEvent;

/// <summary>
/// The segments from <paramref name="First"/> to <paramref name="Through"/> were removed. <paramref name="Start"/> is the new log start
/// offset.
/// </summary>
public sealed record SegmentsTrimmed(PartitionId Partition, SegmentNumber First, SegmentNumber Through, Offset Start) : MetadataEvent;
