namespace Walrus.Kafka;

/// <summary>Errors of the Kafka protocol that this broker answers with. Clients decide by the number what they do next.</summary>
public enum KafkaError : short
{
    /// <summary>The broker met something that it has no number for. Clients give the request up.</summary>
    Unknown = -1,

    /// <summary>No error.</summary>
    None = 0,

    /// <summary>Below the start or beyond the end: consumers reset by their policy.</summary>
    OffsetOutOfRange = 1,

    /// <summary>A checksum does not hold.</summary>
    CorruptMessage = 2,

    /// <summary>No such topic or partition. Clients refresh and ask again.</summary>
    UnknownTopicOrPartition = 3,

    /// <summary>The partition has no leader at the moment.</summary>
    LeaderNotAvailable = 5,

    /// <summary>Another node leads. Clients refresh and ask again.</summary>
    NotLeader = 6,

    /// <summary>It was not done in time. Clients ask again.</summary>
    RequestTimedOut = 7,

    /// <summary>The batch is larger than the topic takes.</summary>
    MessageTooLarge = 10,

    /// <summary>The text beside a committed offset is too long.</summary>
    OffsetMetadataTooLarge = 12,

    /// <summary>The coordinator reads its state. Clients wait.</summary>
    CoordinatorLoading = 14,

    /// <summary>There is no coordinator at the moment. Clients look it up again.</summary>
    CoordinatorNotAvailable = 15,

    /// <summary>Another node coordinates. Clients look it up again.</summary>
    NotCoordinator = 16,

    /// <summary>No such name can be.</summary>
    InvalidTopic = 17,

    /// <summary>Too few replicas answer; nothing was stored.</summary>
    NotEnoughReplicas = 19,

    /// <summary>The batch is stored, and too few replicas have confirmed it in time.</summary>
    NotEnoughReplicasAfterAppend = 20,

    /// <summary>Acks other than 0, 1 and -1.</summary>
    InvalidRequiredAcks = 21,

    /// <summary>The member speaks of another generation than the present one.</summary>
    IllegalGeneration = 22,

    /// <summary>The members have no protocol in common.</summary>
    InconsistentGroupProtocol = 23,

    /// <summary>No group has this name.</summary>
    InvalidGroupId = 24,

    /// <summary>The group has no such member.</summary>
    UnknownMemberId = 25,

    /// <summary>The session time is outside of what the broker takes.</summary>
    InvalidSessionTimeout = 26,

    /// <summary>The group is being balanced: join again.</summary>
    RebalanceInProgress = 27,

    /// <summary>Not allowed for this topic.</summary>
    TopicAuthorizationFailed = 29,

    /// <summary>Not allowed for this group.</summary>
    GroupAuthorizationFailed = 30,

    /// <summary>Not allowed for the cluster.</summary>
    ClusterAuthorizationFailed = 31,

    /// <summary>The entry's time cannot be.</summary>
    InvalidTimestamp = 32,

    /// <summary>The broker does not offer this mechanism.</summary>
    UnsupportedSaslMechanism = 33,

    /// <summary>A login where none is due.</summary>
    IllegalSaslState = 34,

    /// <summary>The broker does not speak this version.</summary>
    UnsupportedVersion = 35,

    /// <summary>The topic is there already.</summary>
    TopicAlreadyExists = 36,

    /// <summary>No such number of partitions can be.</summary>
    InvalidPartitions = 37,

    /// <summary>No such number of replicas can be.</summary>
    InvalidReplicationFactor = 38,

    /// <summary>The nodes that were named for the partitions cannot be.</summary>
    InvalidReplicaAssignment = 39,

    /// <summary>A setting that cannot be.</summary>
    InvalidConfig = 40,

    /// <summary>The request contradicts itself.</summary>
    InvalidRequest = 42,

    /// <summary>The request asks for more than the broker allows.</summary>
    PolicyViolation = 44,

    /// <summary>The batch does not follow the producer's last one.</summary>
    OutOfOrderSequence = 45,

    /// <summary>A newer instance of the producer has taken over.</summary>
    InvalidProducerEpoch = 47,

    /// <summary>Not allowed for this transactional id; also: transactions are not offered.</summary>
    TransactionalIdAuthorizationFailed = 53,

    /// <summary>There are no access lists.</summary>
    SecurityDisabled = 54,

    /// <summary>The disk failed.</summary>
    StorageError = 56,

    /// <summary>The login was refused.</summary>
    SaslAuthenticationFailed = 58,

    /// <summary>No such mechanism, or rounds outside of what the broker takes.</summary>
    UnacceptableCredential = 93,

    /// <summary>The user has no password.</summary>
    ResourceNotFound = 91,

    /// <summary>A request names the same resource twice.</summary>
    DuplicateResource = 92,

    /// <summary>The group still has members.</summary>
    NonEmptyGroup = 68,

    /// <summary>No such group.</summary>
    GroupIdNotFound = 69,

    /// <summary>The broker has no such fetch session.</summary>
    FetchSessionNotFound = 70,

    /// <summary>The client knows an older leader epoch than the present one.</summary>
    FencedLeaderEpoch = 74,

    /// <summary>The client knows a newer leader epoch than this node.</summary>
    UnknownLeaderEpoch = 75,

    /// <summary>The client's version of the request cannot carry this compression.</summary>
    UnsupportedCompression = 76,

    /// <summary>This node's copy is behind. Clients ask again.</summary>
    OffsetNotAvailable = 78,

    /// <summary>Join again, with the member id of this answer.</summary>
    MemberIdRequired = 79,

    /// <summary>The group has as many members as it may.</summary>
    GroupMaxSizeReached = 81,

    /// <summary>Another instance has taken the static member's place.</summary>
    FencedInstanceId = 82,

    /// <summary>The group reads this topic.</summary>
    GroupSubscribedToTopic = 86,

    /// <summary>The broker refuses this record.</summary>
    InvalidRecord = 87,

    /// <summary>No topic has this id. Clients refresh.</summary>
    UnknownTopicId = 100,
}
