namespace Walrus;

/// <content>Walrus.Cluster: request routing and shared cursors.</content>
public static partial class Limits
{
    /// <summary>
    /// Maximum requests that a node queues per partition, cursor or consumer group while its leader or coordinator is unavailable.
    /// </summary>
    public const int RouteWaitersMax = 16_384;

    /// <summary>Maximum total bytes of the requests that a node queues while leaders or coordinators are unavailable.</summary>
    public const long RouteWaitingBytesMax = 256L * 1024 * 1024;

    /// <summary>Partition count of the internal topic that stores consumer positions, like Kafka's <c>__consumer_offsets</c>.</summary>
    public const int CursorTopicPartitions = 8;

    /// <summary>
    /// Maximum entries per segment of the internal topic that stores consumer positions. Limits a new coordinator's load time to about a
    /// second.
    /// </summary>
    public const long CursorSegmentEntriesMax = 200_000;

    /// <summary>Maximum bytes per segment of the internal topic that stores consumer positions.</summary>
    public const long CursorSegmentBytesMax = 64L * 1024 * 1024;

    /// <summary>
    /// When a leader rejects a forwarded append, it remembers the sender and partition, and rejects the appends pipelined behind it to
    /// preserve their order. Expired entries are evicted once the leader remembers this many.
    /// </summary>
    public const int BrokenRunsKept = 4096;

    /// <summary>
    /// Maximum cursors and consumer groups per partition of the internal topic that stores their positions. Each takes about 100 bytes of
    /// memory.
    /// </summary>
    public const int CursorsPerOwnerMax = 250_000;

    /// <summary>Target size of each record into which a coordinator splits a snapshot of its consumer positions.</summary>
    public const int CursorSnapshotPieceBytes = 64 * 1024;

    /// <summary>Maximum records of a snapshot of consumer positions that a coordinator appends concurrently.</summary>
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

    /// <summary>Minimum timeout of one attempt to forward a request, even if less time remains until the request's deadline.</summary>
    public static readonly TimeSpan RouteAnswerMin = TimeSpan.FromSeconds(1);

    /// <summary>Initial routing retry backoff.</summary>
    public static readonly TimeSpan RoutePauseMin = TimeSpan.FromMilliseconds(10);

    /// <summary>Maximum routing retry backoff.</summary>
    public static readonly TimeSpan RoutePauseMax = TimeSpan.FromMilliseconds(200);

    /// <summary>
    /// When a node retries queued requests, it sends the first one alone. If the leader has not rejected that request within this time, the
    /// node sends the rest.
    /// </summary>
    public static readonly TimeSpan RouteProbeMax = TimeSpan.FromMilliseconds(200);

    /// <summary>How long a consumer read waits for one partition before it tries the topic's other partitions.</summary>
    public static readonly TimeSpan PartitionReadPatience = TimeSpan.FromMilliseconds(200);

    /// <summary>How long a consumer read waits for a partition that is known to respond slowly, before it tries other partitions.</summary>
    public static readonly TimeSpan SlowPartitionReadPatience = TimeSpan.FromSeconds(1);

    /// <summary>Idle time after which a cursor's prefetched entries are discarded.</summary>
    public static readonly TimeSpan CursorIdleMax = TimeSpan.FromSeconds(5);

    /// <summary>Backoff after a failure to load or trim the internal topic that stores consumer positions.</summary>
    public static readonly TimeSpan CursorLoadPause = TimeSpan.FromMilliseconds(200);

    /// <summary>Timeout of the Raft proposal that deletes old records of the internal topic that stores consumer positions.</summary>
    public static readonly TimeSpan CursorTrimMax = TimeSpan.FromSeconds(10);
}
