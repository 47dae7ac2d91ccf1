namespace Walrus.Kafka;

/// <summary>Size limits and timeouts of the Kafka protocol implementation.</summary>
public static class KafkaLimits
{
    /// <summary>The maximum total number of array elements in one request.</summary>
    public const int RequestItemsMax = 200_000;

    /// <summary>
    /// The maximum request size in bytes. It is limited by protocol detection, which could mistake a larger length prefix for the start of
    /// a native-protocol frame.
    /// </summary>
    public const int RequestBytesMax = 32 * 1024 * 1024;

    /// <summary>
    /// The maximum total size of the strings in one request. They double when they are decoded, and most responses repeat them.
    /// </summary>
    public const int RequestTextBytesMax = 8 * 1024 * 1024;

    /// <summary>The maximum size of a committed offset's metadata string: Kafka's <c>offset.metadata.max.bytes</c>.</summary>
    public const int OffsetMetadataBytesMax = 4_096;

    /// <summary>The maximum bytes of records in a Fetch response, except for an oversized first batch.</summary>
    public const int FetchBytesMax = 50 * 1024 * 1024;

    /// <summary>The maximum number of members in a group.</summary>
    public const int GroupMembersMax = 1_000;

    /// <summary>
    /// The maximum size of one member's subscription or assignment, in bytes. For comparison, a subscription to 20,000 topics with names of
    /// the maximum length takes 5 MB.
    /// </summary>
    public const int MemberBytesMax = 16 * 1024 * 1024;

    /// <summary>The maximum total size of a group's subscriptions, in bytes.</summary>
    internal const int GroupBytesMax = 256 * 1024 * 1024;

    /// <summary>The maximum bytes of members or offsets in one group log record, which must fit in one batch.</summary>
    internal const int GroupRecordBytesMax = 8 * 1024 * 1024;

    /// <summary>The maximum bytes of member data in a snapshot of the group log, which every coordinator change rewrites.</summary>
    internal const long SnapshotMemberBytesMax = QueueLimits.CursorSegmentBytesMax / 2;

    /// <summary>The maximum number of groups per coordinator, including empty groups.</summary>
    public const int GroupsPerCoordinatorMax = 100_000;

    /// <summary>The number of offsets per group log record when a commit or snapshot is split.</summary>
    public const int PositionsInRecordMax = 1_000;

    /// <summary>The maximum size of a member's subscription in a KIP-848 group, in bytes. Each member must fit in one log record.</summary>
    public const int SubscriptionBytesMax = 6 * 1024 * 1024;

    /// <summary>Kafka's <c>group.consumer.session.timeout.ms</c>.</summary>
    public static readonly TimeSpan ConsumerSessionTimeout = TimeSpan.FromSeconds(45);

    /// <summary>
    /// Kafka's <c>group.consumer.heartbeat.interval.ms</c>. librdkafka also uses the interval as the timeout of its next heartbeat, so it
    /// must exceed the time of a slow commit, above all during a rebalance.
    /// </summary>
    public static readonly TimeSpan ConsumerHeartbeatInterval = TimeSpan.FromSeconds(5);

    /// <summary>The minimum time between two computations of a group's target assignment.</summary>
    public static readonly TimeSpan AssignmentInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>The maximum number of partitions and groups in one transaction.</summary>
    public const int TransactionPartitionsMax = 100_000;

    /// <summary>The maximum number of groups in one transaction.</summary>
    public const int TransactionGroupsMax = 100;

    /// <summary>The maximum number of assignors that a member may offer.</summary>
    internal const int MemberProtocolsMax = 100;

    /// <summary>The maximum number of groups or transactional IDs that a coordinator checks for expiry without a pause.</summary>
    internal const int ExpiriesAtOnceMax = 500;

    /// <summary>The pause that lets requests run, and records commit, during a long expiry check.</summary>
    internal static readonly TimeSpan ExpiryPause = TimeSpan.FromMilliseconds(100);

    /// <summary>How long an idle transactional ID is kept: Kafka's <c>transactional.id.expiration.ms</c>.</summary>
    public static readonly TimeSpan TransactionalIdExpiration = TimeSpan.FromDays(7);

    /// <summary>How long unused offsets are kept unless memory is short: Kafka's <c>offsets.retention.minutes</c>.</summary>
    public static readonly TimeSpan OffsetsRetention = TimeSpan.FromDays(365);

    /// <summary>The minimum session timeout: Kafka's <c>group.min.session.timeout.ms</c>.</summary>
    public static readonly TimeSpan SessionTimeoutMin = TimeSpan.FromSeconds(6);

    /// <summary>The maximum session timeout: Kafka's <c>group.max.session.timeout.ms</c>.</summary>
    public static readonly TimeSpan SessionTimeoutMax = TimeSpan.FromMinutes(30);

    /// <summary>The minimum rebalance timeout. Lower values from clients are raised to it.</summary>
    public static readonly TimeSpan RebalanceTimeoutMin = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long an empty group waits for more members before its first rebalance: Kafka's <c>group.initial.rebalance.delay.ms</c>.
    /// </summary>
    public static readonly TimeSpan FirstRebalanceDelay = TimeSpan.FromSeconds(3);
}
