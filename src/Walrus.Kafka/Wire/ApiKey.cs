namespace Walrus.Kafka;

/// <summary>The Kafka APIs that this broker supports.</summary>
public enum ApiKey : short
{
    /// <summary>Appends record batches.</summary>
    Produce = 0,

    /// <summary>Reads record batches.</summary>
    Fetch = 1,

    /// <summary>Finds the earliest or latest offset, or an offset by timestamp.</summary>
    ListOffsets = 2,

    /// <summary>Describes brokers, topics and partition leaders.</summary>
    Metadata = 3,

    /// <summary>Commits a group's offsets.</summary>
    OffsetCommit = 8,

    /// <summary>Reads a group's committed offsets.</summary>
    OffsetFetch = 9,

    /// <summary>Finds the node that coordinates a group or a transactional ID.</summary>
    FindCoordinator = 10,

    /// <summary>Joins a consumer group.</summary>
    JoinGroup = 11,

    /// <summary>Renews a group member's session.</summary>
    Heartbeat = 12,

    /// <summary>Leaves a group.</summary>
    LeaveGroup = 13,

    /// <summary>Distributes a group's partition assignments.</summary>
    SyncGroup = 14,

    /// <summary>Describes groups.</summary>
    DescribeGroups = 15,

    /// <summary>Lists the groups that a broker coordinates.</summary>
    ListGroups = 16,

    /// <summary>Selects a SASL mechanism.</summary>
    SaslHandshake = 17,

    /// <summary>Lists the supported APIs and versions.</summary>
    ApiVersions = 18,

    /// <summary>Creates topics.</summary>
    CreateTopics = 19,

    /// <summary>Deletes topics.</summary>
    DeleteTopics = 20,

    /// <summary>Deletes the records before an offset.</summary>
    DeleteRecords = 21,

    /// <summary>Allocates a producer ID.</summary>
    InitProducerId = 22,

    /// <summary>Finds the end offset of a leader epoch.</summary>
    OffsetForLeaderEpoch = 23,

    /// <summary>Adds partitions to a transaction.</summary>
    AddPartitionsToTxn = 24,

    /// <summary>Adds a group's offsets to a transaction.</summary>
    AddOffsetsToTxn = 25,

    /// <summary>Commits or aborts a transaction.</summary>
    EndTxn = 26,

    /// <summary>Commits a group's offsets within a transaction.</summary>
    TxnOffsetCommit = 28,

    /// <summary>Lists ACLs.</summary>
    DescribeAcls = 29,

    /// <summary>Creates ACLs.</summary>
    CreateAcls = 30,

    /// <summary>Deletes ACLs.</summary>
    DeleteAcls = 31,

    /// <summary>Describes topic and broker configs.</summary>
    DescribeConfigs = 32,

    /// <summary>Replaces all configs of a resource.</summary>
    AlterConfigs = 33,

    /// <summary>Reports the disk usage of replicas.</summary>
    DescribeLogDirs = 35,

    /// <summary>Carries one SASL authentication message.</summary>
    SaslAuthenticate = 36,

    /// <summary>Adds partitions to topics.</summary>
    CreatePartitions = 37,

    /// <summary>Deletes groups.</summary>
    DeleteGroups = 42,

    /// <summary>Elects partition leaders.</summary>
    ElectLeaders = 43,

    /// <summary>Changes individual configs.</summary>
    IncrementalAlterConfigs = 44,

    /// <summary>Moves replicas.</summary>
    AlterPartitionReassignments = 45,

    /// <summary>Lists replica moves.</summary>
    ListPartitionReassignments = 46,

    /// <summary>Deletes a group's committed offsets.</summary>
    OffsetDelete = 47,

    /// <summary>Describes quotas.</summary>
    DescribeClientQuotas = 48,

    /// <summary>Changes quotas.</summary>
    AlterClientQuotas = 49,

    /// <summary>Describes users' SCRAM credentials.</summary>
    DescribeUserScramCredentials = 50,

    /// <summary>Sets or deletes SCRAM credentials.</summary>
    AlterUserScramCredentials = 51,

    /// <summary>Describes the metadata quorum.</summary>
    DescribeQuorum = 55,

    /// <summary>Describes the cluster and its brokers.</summary>
    DescribeCluster = 60,

    /// <summary>Describes the producers of partitions.</summary>
    DescribeProducers = 61,

    /// <summary>Describes transactional IDs.</summary>
    DescribeTransactions = 65,

    /// <summary>Lists the transactional IDs that a broker coordinates.</summary>
    ListTransactions = 66,

    /// <summary>Joins, stays in or leaves a group (KIP-848).</summary>
    ConsumerGroupHeartbeat = 68,

    /// <summary>Describes KIP-848 groups.</summary>
    ConsumerGroupDescribe = 69,

    /// <summary>Lists the resources that have configs.</summary>
    ListConfigResources = 74,

    /// <summary>Describes topics in pages.</summary>
    DescribeTopicPartitions = 75,

    /// <summary>Joins, stays in or leaves a share group (KIP-932).</summary>
    ShareGroupHeartbeat = 76,

    /// <summary>Describes share groups.</summary>
    ShareGroupDescribe = 77,

    /// <summary>Acknowledges records, and acquires more.</summary>
    ShareFetch = 78,

    /// <summary>Acknowledges acquired records.</summary>
    ShareAcknowledge = 79,

    /// <summary>Returns the start offsets and lag of share groups.</summary>
    DescribeShareGroupOffsets = 90,

    /// <summary>Sets a share group's start offsets.</summary>
    AlterShareGroupOffsets = 91,

    /// <summary>Deletes a share group's state in topics.</summary>
    DeleteShareGroupOffsets = 92,
}
