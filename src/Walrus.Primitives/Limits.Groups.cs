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
    /// Maximum delivered but unacknowledged entries per group, at about 100 bytes each. Also limits the number of acknowledged ranges.
    /// </summary>
    public const int GroupInFlightMax = 10_000;

    /// <summary>Maximum unacknowledged entries per coordinator node (about 100 MB).</summary>
    public const int GroupsInFlightMax = 1_000_000;

    /// <summary>Maximum groups per topic in each partition of the internal cursor topic.</summary>
    public const int GroupsPerTopicMax = 512;

    /// <summary>Maximum long polls that a node forwards. Further requests return immediately.</summary>
    public const int GroupWaitsForwardedMax = 1_024;

    /// <summary>Maximum long-poll time of TAKE and RECEIVE. Shorter than the shutdown drain timeout.</summary>
    public static readonly TimeSpan GroupWaitMax = TimeSpan.FromSeconds(10);

    /// <summary>Minimum long-poll time, even if the client half-closes its connection.</summary>
    public static readonly TimeSpan GroupLookMin = TimeSpan.FromMilliseconds(200);

    /// <summary>Interval at which a stopping node cancels its forwarded long polls. Repeated to catch requests in flight.</summary>
    public static readonly TimeSpan GroupEndWaitsPause = TimeSpan.FromSeconds(1);

    /// <summary>Minimum visibility timeout.</summary>
    public static readonly TimeSpan GroupVisibilityMin = TimeSpan.FromMilliseconds(10);

    /// <summary>Maximum visibility timeout. Consumers can extend it.</summary>
    public static readonly TimeSpan GroupVisibilityMax = TimeSpan.FromHours(12);

    /// <summary>Idle time after which a coordinator discards a group's delivery counts.</summary>
    public static readonly TimeSpan GroupIdleMax = TimeSpan.FromMinutes(10);

    /// <summary>Backoff after a partition signals new entries that cannot be read.</summary>
    public static readonly TimeSpan GroupWatchPause = TimeSpan.FromMilliseconds(50);
}
