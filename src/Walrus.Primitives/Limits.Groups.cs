namespace Walrus;

/// <content>Limits for native consumer groups.</content>
public static partial class Limits
{
    /// <summary>Maximum entries per TAKE or RECEIVE.</summary>
    public const int GroupEntriesMax = 1_000;

    /// <summary>Soft size limit of a TAKE or RECEIVE response. A single larger entry is still returned.</summary>
    public const int GroupAnswerBytes = 512 * 1024;

    /// <summary>Maximum number of delivered records that one ACK, RELEASE or EXTEND request can refer to.</summary>
    public const int GroupReceiptsMax = GroupEntriesMax;

    /// <summary>Maximum length of a delivery receipt, the token with which a consumer acknowledges a record.</summary>
    public const int ReceiptCharsMax = 80;

    /// <summary>
    /// Maximum delivered but unacknowledged entries per consumer group, at about 100 bytes each. Also limits how many separate ranges of
    /// offsets acknowledged out of order are tracked per partition.
    /// </summary>
    public const int GroupInFlightMax = 10_000;

    /// <summary>
    /// Maximum unacknowledged entries across all consumer groups that one node coordinates. Tracking them takes about 100 MB.
    /// </summary>
    public const int GroupsInFlightMax = 1_000_000;

    /// <summary>
    /// Maximum consumer groups of one topic per coordinator. Each partition of the internal topic that stores consumer positions has one
    /// coordinator.
    /// </summary>
    public const int GroupsPerTopicMax = 512;

    /// <summary>
    /// Maximum concurrent long polls that a node forwards to group coordinators. Further requests do not wait for new records.
    /// </summary>
    public const int GroupWaitsForwardedMax = 1_024;

    /// <summary>Maximum long-poll time of TAKE and RECEIVE. Shorter than the shutdown drain timeout.</summary>
    public static readonly TimeSpan GroupWaitMax = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The grace period of a TAKE or RECEIVE long poll. The broker keeps the poll open until it is this old, even if the client half-closes
    /// its connection. A cancelled client waits this long for the response.
    /// </summary>
    public static readonly TimeSpan GroupLookMin = TimeSpan.FromMilliseconds(200);

    /// <summary>
    /// Interval at which a stopping node asks group coordinators to end the long polls that it forwarded. The request is repeated because a
    /// poll may arrive after it.
    /// </summary>
    public static readonly TimeSpan GroupEndWaitsPause = TimeSpan.FromSeconds(1);

    /// <summary>Minimum visibility timeout.</summary>
    public static readonly TimeSpan GroupVisibilityMin = TimeSpan.FromMilliseconds(10);

    /// <summary>
    /// Maximum visibility timeout of a delivered record. A consumer that needs more time can renew the timeout with EXTEND.
    /// </summary>
    public static readonly TimeSpan GroupVisibilityMax = TimeSpan.FromHours(12);

    /// <summary>
    /// Idle time after which a coordinator unloads a consumer group that has no records in flight. The group's counts of delivery attempts
    /// are then lost.
    /// </summary>
    public static readonly TimeSpan GroupIdleMax = TimeSpan.FromMinutes(10);

    /// <summary>
    /// How soon a consumer group searches again for records to deliver, if its last search may have missed some, for example because a read
    /// failed.
    /// </summary>
    public static readonly TimeSpan GroupWatchPause = TimeSpan.FromMilliseconds(50);
}
