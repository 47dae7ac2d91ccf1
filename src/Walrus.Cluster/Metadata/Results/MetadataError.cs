namespace Walrus.Cluster;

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

    /// <summary>A configuration with a value outside its range.</summary>
    InvalidConfiguration = 6,

    /// <summary>The configuration changed concurrently. <see cref="MetadataResult.Version"/> is its current version.</summary>
    ConfigurationChanged = 7,

    /// <summary>A name, address, id, incarnation or offset outside its range.</summary>
    InvalidValue = 8,

    /// <summary>The command requires a higher format level. Never sent to peers, because level 0 builds do not know this value.</summary>
    LevelTooLow = 9,

    /// <summary>Users or grants changed concurrently. <see cref="MetadataResult.Count"/> is their current version.</summary>
    AccessChanged = 10,

    /// <summary>Authentication is required, and no administrator would remain.</summary>
    NoAdministrator = 11,

    /// <summary>The user or grant limit is reached.</summary>
    TooManyGrants = 12,

    /// <summary>The schema registry changed concurrently.</summary>
    SchemasChanged = 13,

    /// <summary>The schema registry is at one of its size limits.</summary>
    TooManySchemas = 14,

    /// <summary>No such node; <see cref="MetadataResult.Node"/> names it.</summary>
    UnknownNode = 16,

    /// <summary>The node was removed. Its ID cannot be reused.</summary>
    NodeRemoved = 17,

    /// <summary>The node has not caught up yet.</summary>
    NodeNotActive = 18,

    /// <summary>
    /// The incarnation is stale, or is registered with different details. <see cref="MetadataResult.Node"/> has the registered incarnation.
    /// </summary>
    StaleIncarnation = 19,

    /// <summary>
    /// Another data directory is registered under this id: two nodes have been given one id, or a node lost its directory.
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

    /// <summary>The topic exists with another number of partitions: <see cref="MetadataResult.Count"/>.</summary>
    PartitionCountDiffers = 33,

    /// <summary>No partitions, or more than <see cref="Limits.TopicPartitionsMax"/>.</summary>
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

    /// <summary>The segment is in another epoch: <see cref="MetadataResult.Segment"/>.</summary>
    WrongEpoch = 52,

    /// <summary>Only the leader may seal its open segment.</summary>
    NotTheLeader = 53,

    /// <summary>Only the coordinator that started a seal may complete it.</summary>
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

    /// <summary>The segment is not a slot that this compaction pass may write.</summary>
    SlotUnavailable = 60,

    /// <summary>Another upload of the segment has committed first.</summary>
    ObjectChanged = 61,

    /// <summary>The cluster is bound to another object store.</summary>
    OtherTier = 62,
}
