namespace Walrus.Cluster.Metadata;

/// <summary>The reason why a metadata command was rejected. The values are part of the wire format.</summary>
public enum MetadataError
{
    /// <summary>The command succeeded.</summary>
    None = 0,

    /// <summary>The command could not be decoded.</summary>
    Malformed = 1,

    /// <summary>The command type is not supported.</summary>
    UnknownCommand = 2,

    /// <summary>The command version is not supported.</summary>
    UnknownCommandVersion = 3,

    /// <summary>The cluster is not bootstrapped yet.</summary>
    NotFounded = 4,

    /// <summary>The cluster ID does not match.</summary>
    WrongCluster = 5,

    /// <summary>A configuration value is out of range.</summary>
    InvalidConfiguration = 6,

    /// <summary>The configuration changed concurrently. <see cref="MetadataResult.Version"/> is its current version.</summary>
    ConfigurationChanged = 7,

    /// <summary>A name, address, ID, incarnation or offset is out of range.</summary>
    InvalidValue = 8,

    /// <summary>
    /// The command requires a higher format level. Never sent to other nodes, because builds of format level 0 cannot decode this value.
    /// </summary>
    LevelTooLow = 9,

    /// <summary>Users or grants changed concurrently. <see cref="MetadataResult.Count"/> is their current version.</summary>
    AccessChanged = 10,

    /// <summary>The change would leave no administrator while authentication is required.</summary>
    NoAdministrator = 11,

    /// <summary>The user or grant limit is reached.</summary>
    TooManyGrants = 12,

    /// <summary>The schema registry changed concurrently.</summary>
    SchemasChanged = 13,

    /// <summary>The schema registry is at one of its size limits.</summary>
    TooManySchemas = 14,

    /// <summary>Another rotation of the cluster secret came first, or has not finished.</summary>
    SecretChanged = 15,

    /// <summary>The node in <see cref="MetadataResult.Node"/> does not exist.</summary>
    UnknownNode = 16,

    /// <summary>The node was removed. Its ID cannot be reused.</summary>
    NodeRemoved = 17,

    /// <summary>The node is still joining, and has not caught up with the cluster yet.</summary>
    NodeNotActive = 18,

    /// <summary>
    /// The node's incarnation (start counter) is outdated, or is already registered with different details.
    /// <see cref="MetadataResult.Node"/> has the registered incarnation.
    /// </summary>
    StaleIncarnation = 19,

    /// <summary>
    /// Another data directory is registered under this node ID. Either two nodes have the same ID, or the node lost its data directory.
    /// </summary>
    NodeIdTaken = 20,

    /// <summary>The node limit is reached.</summary>
    TooManyNodes = 21,

    /// <summary>The node still has replicas of <see cref="MetadataResult.Count"/> segments.</summary>
    NodeInUse = 22,

    /// <summary>The last active node cannot be removed.</summary>
    LastNode = 23,

    /// <summary>No such topic.</summary>
    UnknownTopic = 32,

    /// <summary>The topic exists with a different partition count, which is in <see cref="MetadataResult.Count"/>.</summary>
    PartitionCountDiffers = 33,

    /// <summary>The partition count is zero or exceeds <see cref="PartitionNumber.PartitionsMax"/>.</summary>
    InvalidPartitionCount = 34,

    /// <summary>The topic limit is reached.</summary>
    TooManyTopics = 35,

    /// <summary>The segment limit is reached.</summary>
    TooManySegments = 36,

    /// <summary>The operation is not allowed on internal topics.</summary>
    InternalTopic = 37,

    /// <summary>The topic has no such partition.</summary>
    UnknownPartition = 38,

    /// <summary>The partition has no such segment yet.</summary>
    UnknownSegment = 48,

    /// <summary>The segment was trimmed.</summary>
    SegmentTrimmed = 49,

    /// <summary>The segment is already sealed; see <see cref="MetadataResult.Segment"/> and <see cref="MetadataResult.Open"/>.</summary>
    SegmentSealed = 50,

    /// <summary>The segment is not sealed.</summary>
    SegmentNotSealed = 51,

    /// <summary>The command's epoch is not the segment's current epoch; see <see cref="MetadataResult.Segment"/>.</summary>
    WrongEpoch = 52,

    /// <summary>Only the leader may seal its open segment.</summary>
    NotTheLeader = 53,

    /// <summary>Only the node that started a segment's failover may complete it.</summary>
    NotTheCoordinator = 54,

    /// <summary>The end offset is below the segment's base offset.</summary>
    EndBeforeBase = 55,

    /// <summary>The leader is not among the replicas.</summary>
    LeaderNotReplica = 56,

    /// <summary>The replica set changed concurrently; see <see cref="MetadataResult.Segment"/>.</summary>
    ReplicasChanged = 57,

    /// <summary>The new replica set contains none of the current replicas.</summary>
    ReplicasDisjoint = 58,

    /// <summary>The topic's cleanup policy does not include <c>compact</c>.</summary>
    NotCompacted = 59,

    /// <summary>The segment is not reserved for compaction output, or this compaction pass may not write to it.</summary>
    SlotUnavailable = 60,

    /// <summary>Another upload of the segment has committed first.</summary>
    ObjectChanged = 61,

    /// <summary>The cluster is bound to another object store.</summary>
    OtherTier = 62,

    /// <summary>The topic has <see cref="ExtraTopicSettings.DeletionProtection"/>.</summary>
    TopicProtected = 63,

    /// <summary>The cluster has reached its limit of share groups and groups with queue configs.</summary>
    TooManyQueues = 64,
}
