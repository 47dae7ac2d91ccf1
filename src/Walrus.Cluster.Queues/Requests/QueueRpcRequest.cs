using System.Collections.Immutable;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster.Queues;

/// <summary>A group operation. The values are part of the wire format.</summary>
internal enum QueueVerb
{
    /// <summary>Consumes records and acknowledges them automatically (at most once).</summary>
    Take = 1,

    /// <summary>Consumes records that the client must acknowledge (at least once).</summary>
    Receive = 2,

    /// <summary>Marks records as processed.</summary>
    Acknowledge = 3,

    /// <summary>Returns records for redelivery.</summary>
    Release = 4,

    /// <summary>Extends the visibility timeout of records.</summary>
    Extend = 5,

    /// <summary>Seeks to an offset.</summary>
    Place = 6,

    Describe = 7,

    Drop = 8,

    /// <summary>Lists the topic's groups in one partition of the cursor topic.</summary>
    List = 9,

    /// <summary>Sends records to the dead letters.</summary>
    Reject = 11,

    /// <summary>Creates the group at given offsets, unless it exists.</summary>
    Create = 12,

    /// <summary>Waits until Receive would return a record, and locks nothing.</summary>
    Probe = 13,

    /// <summary>Gives a share consumer no records for the visibility timeout. Returns Empty if it still holds some.</summary>
    Pause = 14,

    /// <summary>Returns a last attempt that never reached its consumer, without counting it.</summary>
    Defer = 15,

    /// <summary>
    /// Acknowledges ranges of offsets that need not have been delivered. Creates the group if it does not exist. The request's failures
    /// are letters that first return to their queue.
    /// </summary>
    Finish = 16,

    /// <summary>Returns all acknowledged offsets of a partition.</summary>
    ListFinished = 17,

    /// <summary>Returns the records that await a retry and delay the most others.</summary>
    ListRetries = 18,

    /// <summary>Ends the backoff of the record at an offset.</summary>
    RetryNow = 19,

    /// <summary>Sends the failed or locked record at an offset to the dead letters.</summary>
    GiveUp = 20,
}

/// <summary>
/// A request to a group's coordinator. Fields that the operation does not use have default values. For a request that lists groups, the key
/// has no group name.
/// </summary>
internal sealed record QueueRpcRequest(QueueVerb Verb, QueueKey Key) : INativeCoordinatorRequest
{
    /// <summary>Soft size limit of a TAKE or RECEIVE response. A single larger entry is still returned.</summary>
    public const int GroupAnswerBytes = 512 * 1024;

    public static string Noun => "group";

    public IHasDisplayName Subject => Key;

    public TopicId Topic => Key.Topic;

    /// <summary>The maximum record count for Take and Receive.</summary>
    public int EntriesMax { get; init; }

    /// <summary>The long-poll time for Take and Receive.</summary>
    public TimeSpan Wait { get; init; }

    /// <summary>The visibility timeout for Receive and Extend.</summary>
    public TimeSpan Visibility { get; init; }

    /// <summary>The deliveries to acknowledge, release or extend.</summary>
    public ImmutableArray<DeliveryReceipt> Receipts { get; init; } = [];

    /// <summary>The partition of a seek, or of a verb from Finish on.</summary>
    public PartitionNumber Partition { get; init; }

    /// <summary>The offset for Place, RetryNow and GiveUp.</summary>
    public Offset Position { get; init; }

    /// <summary>True for a seek that restores a backup, and is exempt from the memory budget.</summary>
    public bool IsRestore { get; init; }

    /// <summary>For a request that lists groups: the partition of the internal cursor topic whose groups are listed.</summary>
    public PartitionNumber Share { get; init; }

    /// <summary>True to deliver keys and headers too, or to describe retries.</summary>
    public bool IsWhole { get; init; }

    /// <summary>Identifies a Kafka share consumer. In a release, it also ends that consumer's long polls. Otherwise 0.</summary>
    public long Member { get; init; }

    /// <summary>The partitions that a share consumer reads.</summary>
    public ImmutableArray<PartitionNumber> Partitions { get; init; } = [];

    /// <summary>For Pause: the topic in which the consumer holds a last attempt.</summary>
    public TopicId Cause { get; init; }

    public int BytesMax { get; init; } = GroupAnswerBytes;

    /// <summary>For Create: the start offset of each partition.</summary>
    public ImmutableArray<Offset> Starts { get; init; } = [];

    /// <summary>The delivery counts that a seek restores. For Finish: the letters to retry.</summary>
    public ImmutableArray<FailedDelivery> Failures { get; init; } = [];

    /// <summary>For Receive: true if a coordinator of release 0.3 must not drop a record for lack of a dead-letter topic.</summary>
    public bool KeepsExhausted { get; init; }

    /// <summary>For Release: true if the deliveries do not count as attempts.</summary>
    public bool IsUnused { get; init; }

    /// <summary>For Reject, Release and GiveUp: why the records have failed, or null.</summary>
    public string? Reason { get; init; }

    /// <summary>For Reject and Release: see <see cref="FailedDelivery.Error"/>. It needs format level 6.</summary>
    public string? Error { get; init; }

    /// <summary>
    /// For an ordered queue: the sender's <see cref="QueueTable.Version"/>. A coordinator with older configs might ignore the order.
    /// </summary>
    public long ConfigVersion { get; init; }

    /// <summary>For Receive: true if the consumer runs a suspect record alone. See <see cref="CrashSuspects"/>.</summary>
    public bool IsolatesSuspects { get; init; }

    /// <summary>For Extend: true if the consumer now runs the records alone.</summary>
    public bool RunsAlone { get; init; }

    /// <summary>For Release: the delay that replaces the backoff, or null.</summary>
    public TimeSpan? Delay { get; init; }

    /// <summary>For Place: true for the write of a running mirror, which a promotion must not meet.</summary>
    public bool IsMirrored { get; init; }

    /// <summary>For Finish: ascending ranges.</summary>
    public ImmutableArray<OffsetRange> Ranges { get; init; } = [];

    public bool NeedsLevelFive =>
        IsolatesSuspects || RunsAlone || IsMirrored || Delay is not null || Verb >= QueueVerb.Finish || Error is not null
        || (Verb == QueueVerb.Release && Reason is not null);

    public bool NeedsLevelFour => NeedsLevelFive || KeepsExhausted || IsUnused || Reason is not null || ConfigVersion > 0;

    public bool NeedsLevelThree => NeedsLevelFour || IsWhole || Member != 0 || Verb > QueueVerb.List || !Failures.IsEmpty;

    public bool IsForEntries => Verb is QueueVerb.Take or QueueVerb.Receive or QueueVerb.Probe;

    /// <summary>True for a read-only request.</summary>
    public bool OnlyAsks => Verb is QueueVerb.Describe or QueueVerb.List or QueueVerb.Probe
        or QueueVerb.ListFinished or QueueVerb.ListRetries;

    /// <summary>
    /// True if the request can be retried safely after an unknown outcome. Receive can, because the records of a lost response are
    /// redelivered. Take would lose records, and a repeated seek or delete would discard newer acknowledgements.
    /// </summary>
    /// <remarks>A repeated retry of letters would not count those that it took the first time.</remarks>
    public bool IsRepeatable => Failures.IsEmpty
        && Verb is not (QueueVerb.Take or QueueVerb.Place or QueueVerb.Drop or QueueVerb.RetryNow or QueueVerb.GiveUp);

    public bool IsKnownIn(ClusterMetadata state) => state.FindTopic(Topic) is not null;

    /// <summary>
    /// Returns the partition of the internal cursor topic that stores the group. It is computed as for a cursor with the group's name on
    /// the consumed topic's first partition. This mapping must never change.
    /// </summary>
    public PartitionNumber ShareOf(int partitions) =>
        Verb == QueueVerb.List ? Share : CursorTopic.PartitionOf(new PartitionId(Topic, PartitionNumber.First), Key.Name, partitions);
}
