namespace Walrus.Cluster;

/// <summary>
/// A transition of the metadata, as traces and the specification name it. A command that changes something gives one or more, in order; one that is
/// refused or already so gives none.
/// </summary>
public abstract record MetadataEvent;

/// <summary>The cluster has its id.</summary>
public sealed record ClusterFounded(ClusterId Cluster) : MetadataEvent;

/// <summary>The cluster may hold more.</summary>
public sealed record LevelRaised(FormatLevel Level) : MetadataEvent;

/// <summary>What holds for the whole cluster has changed.</summary>
public sealed record ClusterConfigured(ConfigurationVersion Version, ClusterConfiguration Configuration) : MetadataEvent;

/// <summary>A node has started. Whatever an earlier life of it led is to be sealed.</summary>
/// <param name="Node">As it is now.</param>
/// <param name="IsNew">True for a node that was not known.</param>
/// <param name="HasNewStore">True when a known node came back with another data directory: its copies are gone.</param>
public sealed record NodeRegistered(NodeMetadata Node, bool IsNew, bool HasNewStore) : MetadataEvent;

/// <summary>A node may lead and hold segments.</summary>
public sealed record NodeActivated(NodeId Node) : MetadataEvent;

/// <summary>A node hands on what it leads, or no longer does.</summary>
public sealed record NodeDrainChanged(NodeId Node, bool IsDraining) : MetadataEvent;

/// <summary>A node has left for ever.</summary>
public sealed record NodeRemoved(NodeId Node) : MetadataEvent;

/// <summary>Producer ids were given out.</summary>
/// <param name="First">The first of them.</param>
/// <param name="Count">How many.</param>
public sealed record ProducersReserved(ProducerId First, int Count) : MetadataEvent;

/// <summary>An open segment may hold entries of producers whose retries are recognised, from now on.</summary>
public sealed record SegmentMarkedSequenced(PartitionId Partition, SegmentNumber Segment) : MetadataEvent;

/// <summary>There is a new topic. A <see cref="SegmentOpened"/> for each of its partitions follows.</summary>
public sealed record TopicCreated(TopicId Topic, TopicName Name, int Partitions) : MetadataEvent;

/// <summary>A topic and its data are given up.</summary>
public sealed record TopicDeleted(TopicId Topic, TopicName Name) : MetadataEvent;

/// <summary>What a topic wants otherwise than the defaults has changed.</summary>
public sealed record TopicConfigured(TopicId Topic, ConfigurationVersion Version, TopicConfiguration Configuration) : MetadataEvent;

/// <summary>A leader may write a new segment.</summary>
public sealed record SegmentOpened(PartitionId Partition, SegmentMetadata Segment) : MetadataEvent;

/// <summary>A coordinator has taken a segment in a new epoch; its leader and earlier coordinators have lost it.</summary>
public sealed record SealBegan(PartitionId Partition, SegmentNumber Segment, SegmentEpoch Epoch, NodeLife Coordinator) : MetadataEvent;

/// <summary>A segment's length is fixed.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Segment">As it is now and stays, but for its replicas.</param>
/// <param name="IsClean">True when its leader sealed it, false after a failover.</param>
public sealed record SegmentSealed(PartitionId Partition, SegmentMetadata Segment, bool IsClean) : MetadataEvent;

/// <summary>Other nodes hold a sealed segment.</summary>
public sealed record ReplicasChanged(PartitionId Partition, SegmentNumber Segment, ReplicaSet Before, ReplicaSet After) : MetadataEvent;

/// <summary>A partition begins later, inside a segment: what lies below is given up. Segments that went as a whole are told before.</summary>
public sealed record StartAdvanced(PartitionId Partition, Offset Start) : MetadataEvent;

/// <summary>A partition's oldest segments are given up.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="First">The first segment that went.</param>
/// <param name="Through">The last one that went.</param>
/// <param name="Start">The partition's first offset from now on.</param>
public sealed record SegmentsTrimmed(PartitionId Partition, SegmentNumber First, SegmentNumber Through, Offset Start) : MetadataEvent;
