namespace Walrus;

/// <summary>Limits of queues and native groups, which clients and brokers share.</summary>
internal static class QueueLimits
{
    /// <summary>Maximum entries per TAKE or RECEIVE.</summary>
    public const int EntriesMax = 1_000;

    /// <summary>Maximum number of delivered records that one ACK, RELEASE or EXTEND request can refer to.</summary>
    public const int ReceiptsMax = EntriesMax;

    /// <summary>Maximum length of a delivery receipt, the token with which a consumer acknowledges a record.</summary>
    public const int ReceiptCharsMax = 80;

    /// <summary>
    /// Maximum delivered but unacknowledged entries per consumer group, at about 100 bytes each. Also limits how many separate ranges of
    /// offsets acknowledged out of order are tracked per partition.
    /// </summary>
    public const int InFlightMax = 10_000;

    /// <summary>Maximum bytes per segment of the internal topic that stores consumer positions.</summary>
    public const long CursorSegmentBytesMax = 64L * 1024 * 1024;

    /// <summary>Maximum long-poll time of TAKE and RECEIVE. Shorter than the shutdown drain timeout.</summary>
    public static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The grace period of a TAKE or RECEIVE long poll. The broker keeps the poll open until it is this old, even if the client half-closes
    /// its connection. A cancelled client waits this long for the response.
    /// </summary>
    public static readonly TimeSpan LookMin = TimeSpan.FromMilliseconds(200);

    /// <summary>Minimum visibility timeout.</summary>
    public static readonly TimeSpan VisibilityMin = TimeSpan.FromMilliseconds(10);

    /// <summary>
    /// Maximum visibility timeout of a delivered record. A consumer that needs more time can renew the timeout with EXTEND.
    /// </summary>
    public static readonly TimeSpan VisibilityMax = TimeSpan.FromHours(12);
}
