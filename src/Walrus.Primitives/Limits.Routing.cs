namespace Walrus;

/// <content>Walrus.Cluster: request routing and shared cursors.</content>
public static partial class Limits
{
    /// <summary>Maximum requests per destination waiting for a leader.</summary>
    public const int RouteWaitersMax = 16_384;

    /// <summary>Maximum request bytes per node waiting for a leader.</summary>
    public const long RouteWaitingBytesMax = 256L * 1024 * 1024;

    /// <summary>Partition count of the internal cursor topic.</summary>
    public const int CursorTopicPartitions = 8;

    /// <summary>Maximum entries per segment of the cursor topic. Limits a new coordinator's load time to about a second.</summary>
    public const long CursorSegmentEntriesMax = 200_000;

    /// <summary>Maximum bytes per segment of the cursor topic.</summary>
    public const long CursorSegmentBytesMax = 64L * 1024 * 1024;

    /// <summary>
    /// How many pipelines of forwarded appends with a rejected append a leader remembers before it evicts expired ones. The leader rejects
    /// later appends of such a pipeline to preserve their order.
    /// </summary>
    public const int BrokenRunsKept = 4096;

    /// <summary>Maximum cursors per partition of the cursor topic, at about 100 bytes each.</summary>
    public const int CursorsPerOwnerMax = 250_000;

    /// <summary>Target chunk size of a cursor snapshot.</summary>
    public const int CursorSnapshotPieceBytes = 64 * 1024;

    /// <summary>Maximum cursor snapshot chunks in flight.</summary>
    public const int CursorSnapshotPiecesInFlight = 8;

    /// <summary>Read size when a coordinator loads cursors.</summary>
    public const int CursorLoadReadBytes = 1024 * 1024;

    /// <summary>Prefetch size per cursor.</summary>
    public const int CursorReadAheadBytes = 256 * 1024;

    /// <summary>Maximum prefetched bytes per node. Above it, cursors read one entry at a time.</summary>
    public const long CursorReadAheadBytesMax = 64L * 1024 * 1024;

    /// <summary>Maximum queued requests per cursor.</summary>
    public const int CursorTurnsMax = 16_384;

    /// <summary>
    /// Timeout for routing a request to its leader. Shorter than the 10 s client timeout, so that clients receive the error.
    /// </summary>
    public static readonly TimeSpan RouteWaitMax = TimeSpan.FromSeconds(8);

    /// <summary>Minimum response timeout of a forwarded request.</summary>
    public static readonly TimeSpan RouteAnswerMin = TimeSpan.FromSeconds(1);

    /// <summary>Initial routing retry backoff.</summary>
    public static readonly TimeSpan RoutePauseMin = TimeSpan.FromMilliseconds(10);

    /// <summary>Maximum routing retry backoff.</summary>
    public static readonly TimeSpan RoutePauseMax = TimeSpan.FromMilliseconds(200);

    /// <summary>
    /// How long a retry queue waits for the leader to reject its first request before it sends the other queued requests.
    /// </summary>
    public static readonly TimeSpan RouteProbeMax = TimeSpan.FromMilliseconds(200);

    /// <summary>How long a cursor or group waits for one partition before it tries others.</summary>
    public static readonly TimeSpan PartitionReadPatience = TimeSpan.FromMilliseconds(200);

    /// <summary>How long a consumer read waits for a partition that is known to respond slowly, before it tries other partitions.</summary>
    public static readonly TimeSpan SlowPartitionReadPatience = TimeSpan.FromSeconds(1);

    /// <summary>Idle time after which a cursor's prefetched entries are discarded.</summary>
    public static readonly TimeSpan CursorIdleMax = TimeSpan.FromSeconds(5);

    /// <summary>Backoff after a failure to load or trim the cursor topic.</summary>
    public static readonly TimeSpan CursorLoadPause = TimeSpan.FromMilliseconds(200);

    /// <summary>Timeout of a proposal to trim the cursor topic.</summary>
    public static readonly TimeSpan CursorTrimMax = TimeSpan.FromSeconds(10);
}
