namespace Walrus.Kafka;

/// <summary>The Kafka protocol error codes that this broker uses.</summary>
public enum KafkaError : short
{
    /// <summary>UNKNOWN_SERVER_ERROR: an unexpected failure. Clients do not retry.</summary>
    Unknown = -1,

    /// <summary>No error.</summary>
    None = 0,

    /// <summary>The offset is outside the log. Consumers apply <c>auto.offset.reset</c>.</summary>
    OffsetOutOfRange = 1,

    /// <summary>The batch failed its CRC check.</summary>
    CorruptMessage = 2,

    /// <summary>The topic or partition does not exist. Clients refresh their metadata and retry.</summary>
    UnknownTopicOrPartition = 3,

    /// <summary>The partition has no leader at the moment.</summary>
    LeaderNotAvailable = 5,

    /// <summary>NOT_LEADER_OR_FOLLOWER: this node cannot serve the partition. Clients refresh their metadata and retry.</summary>
    NotLeader = 6,

    /// <summary>The request timed out, and may or may not have taken effect. Clients retry.</summary>
    RequestTimedOut = 7,

    /// <summary>The batch exceeds the topic's <c>max.message.bytes</c>.</summary>
    MessageTooLarge = 10,

    /// <summary>The metadata string of an offset commit is too long.</summary>
    OffsetMetadataTooLarge = 12,

    /// <summary>COORDINATOR_LOAD_IN_PROGRESS: the coordinator is loading its state. Clients retry.</summary>
    CoordinatorLoading = 14,

    /// <summary>There is no coordinator at the moment. Clients look it up again.</summary>
    CoordinatorNotAvailable = 15,

    /// <summary>This node is not the group's coordinator. Clients look the coordinator up again.</summary>
    NotCoordinator = 16,

    /// <summary>The topic name is invalid or reserved.</summary>
    InvalidTopic = 17,

    /// <summary>Too few replicas are available. The batch was not written.</summary>
    NotEnoughReplicas = 19,

    /// <summary>The batch was written, but too few replicas acknowledged it in time.</summary>
    NotEnoughReplicasAfterAppend = 20,

    /// <summary>The acks value is not 0, 1 or -1.</summary>
    InvalidRequiredAcks = 21,

    /// <summary>The member's generation ID is not the current one.</summary>
    IllegalGeneration = 22,

    /// <summary>The members have no protocol in common.</summary>
    InconsistentGroupProtocol = 23,

    /// <summary>The group ID is invalid.</summary>
    InvalidGroupId = 24,

    /// <summary>The group has no such member.</summary>
    UnknownMemberId = 25,

    /// <summary>The session timeout is outside the allowed range.</summary>
    InvalidSessionTimeout = 26,

    /// <summary>The group is rebalancing, so the member must rejoin.</summary>
    RebalanceInProgress = 27,

    /// <summary>The client is not authorized for the topic.</summary>
    TopicAuthorizationFailed = 29,

    /// <summary>The client is not authorized for the group.</summary>
    GroupAuthorizationFailed = 30,

    /// <summary>The client is not authorized for the cluster operation.</summary>
    ClusterAuthorizationFailed = 31,

    /// <summary>A record's timestamp is outside the allowed range.</summary>
    InvalidTimestamp = 32,

    /// <summary>The SASL mechanism is not enabled.</summary>
    UnsupportedSaslMechanism = 33,

    /// <summary>The request is not valid in the current SASL state.</summary>
    IllegalSaslState = 34,

    /// <summary>The API version is not supported.</summary>
    UnsupportedVersion = 35,

    /// <summary>The topic already exists.</summary>
    TopicAlreadyExists = 36,

    /// <summary>The partition count is invalid.</summary>
    InvalidPartitions = 37,

    /// <summary>The replication factor is invalid.</summary>
    InvalidReplicationFactor = 38,

    /// <summary>The manual replica assignment is invalid.</summary>
    InvalidReplicaAssignment = 39,

    /// <summary>A config name or value is invalid.</summary>
    InvalidConfig = 40,

    /// <summary>The request is malformed or inconsistent.</summary>
    InvalidRequest = 42,

    /// <summary>The request violates a broker limit or policy.</summary>
    PolicyViolation = 44,

    /// <summary>OUT_OF_ORDER_SEQUENCE_NUMBER: the batch's sequence does not follow the producer's previous batch.</summary>
    OutOfOrderSequence = 45,

    /// <summary>The producer was fenced by a newer epoch.</summary>
    InvalidProducerEpoch = 47,

    /// <summary>The request is not valid in the transaction's current state.</summary>
    InvalidTxnState = 48,

    /// <summary>The producer ID does not belong to the transactional ID.</summary>
    InvalidProducerIdMapping = 49,

    /// <summary>The transaction timeout is not positive, or above the maximum.</summary>
    InvalidTransactionTimeout = 50,

    /// <summary>The previous transaction is still ending. Clients retry.</summary>
    ConcurrentTransactions = 51,

    /// <summary>The client is not authorized for the transactional ID.</summary>
    TransactionalIdAuthorizationFailed = 53,

    /// <summary>Authorization is disabled.</summary>
    SecurityDisabled = 54,

    /// <summary>The item was skipped because another item of the request failed.</summary>
    OperationNotAttempted = 55,

    /// <summary>The disk failed.</summary>
    StorageError = 56,

    /// <summary>SASL authentication failed.</summary>
    SaslAuthenticationFailed = 58,

    /// <summary>The SCRAM credential is invalid, for example in its iteration count.</summary>
    UnacceptableCredential = 93,

    /// <summary>The user has no such SCRAM credential.</summary>
    ResourceNotFound = 91,

    /// <summary>A request names the same resource twice.</summary>
    DuplicateResource = 92,

    /// <summary>The group still has members.</summary>
    NonEmptyGroup = 68,

    /// <summary>The group does not exist.</summary>
    GroupIdNotFound = 69,

    /// <summary>The broker has no such fetch session.</summary>
    FetchSessionNotFound = 70,

    /// <summary>The request's epoch is not the next one of its fetch session.</summary>
    InvalidFetchSessionEpoch = 71,

    /// <summary>The request's leader epoch is older than the partition's current one.</summary>
    FencedLeaderEpoch = 74,

    /// <summary>The request's leader epoch is newer than the one that this node has.</summary>
    UnknownLeaderEpoch = 75,

    /// <summary>The request's API version does not support the batch's compression type.</summary>
    UnsupportedCompression = 76,

    /// <summary>The replica has not caught up yet. Clients retry.</summary>
    OffsetNotAvailable = 78,

    /// <summary>The client must rejoin with the member ID from this response.</summary>
    MemberIdRequired = 79,

    /// <summary>The group has reached its size limit.</summary>
    GroupMaxSizeReached = 81,

    /// <summary>Another consumer with the same <c>group.instance.id</c> has fenced this static member.</summary>
    FencedInstanceId = 82,

    /// <summary>No replica can become the leader.</summary>
    EligibleLeadersNotAvailable = 83,

    /// <summary>No election is needed, because the partition has a leader.</summary>
    ElectionNotNeeded = 84,

    /// <summary>There is no reassignment to cancel.</summary>
    NoReassignmentInProgress = 85,

    /// <summary>The offsets cannot be deleted while the group subscribes to the topic.</summary>
    GroupSubscribedToTopic = 86,

    /// <summary>A record failed validation.</summary>
    InvalidRecord = 87,

    /// <summary>An open transaction has a pending offset commit for the partition. Clients retry.</summary>
    UnstableOffsetCommit = 88,

    /// <summary>A newer producer has the same transactional ID, or the transaction has timed out.</summary>
    ProducerFenced = 90,

    /// <summary>The topic ID is unknown. Clients refresh their metadata.</summary>
    UnknownTopicId = 100,

    /// <summary>The transactional ID does not exist.</summary>
    TransactionalIdNotFound = 105,

    /// <summary>A fetch session mixes topic names and topic IDs.</summary>
    FetchSessionTopicIdError = 106,

    /// <summary>The member epoch is fenced. The member must release its partitions and rejoin.</summary>
    FencedMemberEpoch = 110,

    /// <summary>Another running member has this instance ID.</summary>
    UnreleasedInstanceId = 111,

    /// <summary>The broker has no assignor of this name.</summary>
    UnsupportedAssignor = 112,

    /// <summary>The member epoch is stale. The member must retry with the epoch from its next heartbeat response.</summary>
    StaleMemberEpoch = 113,

    /// <summary>The producer must abort its transaction, and can then continue.</summary>
    TransactionAbortable = 120,

    /// <summary>The regular expression is invalid.</summary>
    InvalidRegularExpression = 128,

    /// <summary>The client has reached another cluster than it expects, and must start again at its bootstrap servers.</summary>
    RebootstrapRequired = 129,

    /// <summary>The share consumer no longer holds the record's lock.</summary>
    InvalidRecordState = 121,

    /// <summary>The connection has no such share session.</summary>
    ShareSessionNotFound = 122,

    /// <summary>The share session expects another epoch.</summary>
    InvalidShareSessionEpoch = 123,

    /// <summary>The node's memory for sessions is full.</summary>
    ShareSessionLimitReached = 133,
}
