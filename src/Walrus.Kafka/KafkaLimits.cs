namespace Walrus.Kafka;

/// <summary>Bounds of the Kafka protocol: what clients may send, and what the broker gives back at once.</summary>
public static class KafkaLimits
{
    /// <summary>Items of all arrays of one request: a Fetch of every partition of 10,000 topics has a quarter of it.</summary>
    public const int RequestItemsMax = 200_000;

    /// <summary>
    /// Bytes of a request: four fifths of what Kafka's producers may be set to send, and all that the first bytes of a connection can tell from the text
    /// protocol.
    /// </summary>
    public const int RequestBytesMax = 32 * 1024 * 1024;

    /// <summary>Bytes of the text beside a committed offset: Kafka's <c>offset.metadata.max.bytes</c>.</summary>
    public const int OffsetMetadataBytesMax = 4_096;

    /// <summary>Bytes of records in one Fetch answer, but for a first batch that is larger: Kafka's <c>fetch.max.bytes</c> of clients.</summary>
    public const int FetchBytesMax = 50 * 1024 * 1024;

    /// <summary>Members of a group.</summary>
    public const int GroupMembersMax = 1_000;

    /// <summary>Bytes of one member's subscriptions, and of its assignment. 20,000 topics with the longest names take 5 MB.</summary>
    public const int MemberBytesMax = 16 * 1024 * 1024;

    /// <summary>Bytes of the subscriptions of all members of a group.</summary>
    internal const int GroupBytesMax = 256 * 1024 * 1024;

    /// <summary>Bytes of members or offsets in one record of the group log. A record must fit in one batch.</summary>
    internal const int GroupRecordBytesMax = 8 * 1024 * 1024;

    /// <summary>Bytes of members in one snapshot. A snapshot that filled its segment would cause one rollover after another.</summary>
    internal const long SnapshotMemberBytesMax = Limits.CursorSegmentBytesMax / 2;

    /// <summary>Groups of one coordinator, those without members included: a few tens of megabytes.</summary>
    public const int GroupsPerCoordinatorMax = 100_000;

    /// <summary>Positions in one record of the log: half a megabyte with long texts beside them.</summary>
    public const int PositionsInRecordMax = 1_000;

    /// <summary>
    /// How long a group without members is kept after its last word: Kafka's <c>offsets.retention.minutes</c>. Counted while one coordinator has it.
    /// </summary>
    public static readonly TimeSpan PositionsKept = TimeSpan.FromDays(7);

    /// <summary>The shortest session time that a member may ask for: Kafka's <c>group.min.session.timeout.ms</c>.</summary>
    public static readonly TimeSpan SessionTimeoutMin = TimeSpan.FromSeconds(6);

    /// <summary>The longest session time that a member may ask for: Kafka's <c>group.max.session.timeout.ms</c>.</summary>
    public static readonly TimeSpan SessionTimeoutMax = TimeSpan.FromMinutes(30);

    /// <summary>The least time that members of a group have to join again, whatever they say.</summary>
    public static readonly TimeSpan RebalanceTimeoutMin = TimeSpan.FromSeconds(1);

    /// <summary>How long a group without members waits for more than the first one: Kafka's <c>group.initial.rebalance.delay.ms</c>.</summary>
    public static readonly TimeSpan FirstRebalanceDelay = TimeSpan.FromSeconds(3);
}
