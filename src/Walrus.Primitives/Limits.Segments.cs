namespace Walrus;

/// <content>Walrus.Cluster: remote replica reads, sealing, failover, repair and retention.</content>
public static partial class Limits
{
    /// <summary>Maximum size of a fetch between nodes. A single larger batch is still returned.</summary>
    public const int SegmentPieceBytesMax = 1024 * 1024;

    /// <summary>Read size of a lookup by offset: enough for the next few entries, cheap if only one is wanted.</summary>
    public const int EntryLookupReadBytes = 64 * 1024;

    /// <summary>Bytes of entries that a node caches after lookups by offset, to serve lookups of the following offsets.</summary>
    public const long RecentReadsBytesMax = 16L * 1024 * 1024;

    /// <summary>Maximum bytes of entries that a node caches from one lookup by offset.</summary>
    public const long RecentStretchBytesMax = 2L * 1024 * 1024;

    /// <summary>Maximum number of read results that a node caches for lookups by offset.</summary>
    public const int RecentStretchesMax = 64;

    /// <summary>Maximum concurrent fetches that a node serves to peers. Further requests wait.</summary>
    public const int SegmentReadsServedMax = 64;

    /// <summary>Timeout of a remote read, after which another replica is tried.</summary>
    public static readonly TimeSpan SegmentReadPatience = TimeSpan.FromSeconds(2);

    /// <summary>How long a long poll for a remote leader's high watermark waits. Limits the delay if a notification is lost.</summary>
    public static readonly TimeSpan SegmentWaitMax = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Maximum long polls for high watermarks that a node has in flight to segment leaders. Further readers poll periodically.
    /// </summary>
    public const int SegmentWaitsMax = 1_024;

    /// <summary>Delay before a segment leader is polled again, after a response in which its high watermark had not advanced.</summary>
    public static readonly TimeSpan SegmentWaitRetry = TimeSpan.FromMilliseconds(100);

    /// <summary>Timeout of a failover's request to fence a replica or to copy missing records to it.</summary>
    public static readonly TimeSpan SealPatience = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long a failover waits for the remaining replicas to report their end offsets after a quorum has responded. They may hold
    /// additional entries.
    /// </summary>
    public static readonly TimeSpan SealStragglerPatience = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// How long a failover tries to copy the complete segment to a majority of its replicas. After this time, a segment with an even number
    /// of replicas may be sealed once half of them are complete.
    /// </summary>
    public static readonly TimeSpan SealCopiesPatience = TimeSpan.FromSeconds(1);

    /// <summary>Initial retry backoff for an unresponsive replica while a failover determines a segment's final length.</summary>
    public static readonly TimeSpan SealRetryMin = TimeSpan.FromMilliseconds(50);

    /// <summary>Maximum retry backoff for an unresponsive replica while a failover determines a segment's final length.</summary>
    public static readonly TimeSpan SealRetryMax = TimeSpan.FromSeconds(1);

    /// <summary>Timeout of one failover attempt to determine a segment's final length. All replicas are then queried again.</summary>
    public static readonly TimeSpan SealAttemptMax = TimeSpan.FromSeconds(10);

    /// <summary>How long a leader may be disconnected before its segments fail over.</summary>
    public static readonly TimeSpan LeaderSilenceMax = TimeSpan.FromSeconds(1);

    /// <summary>Interval between failover checks while a node is unreachable or a segment's failover is waiting to be retried.</summary>
    public static readonly TimeSpan FailoverInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>Failover check interval when the cluster is healthy.</summary>
    public static readonly TimeSpan FailoverRestInterval = TimeSpan.FromSeconds(1);

    /// <summary>Minimum interval between failover scans of all partitions.</summary>
    public static readonly TimeSpan FailoverLookPause = TimeSpan.FromMilliseconds(20);

    /// <summary>The maximum number of segments that the controller fails over concurrently.</summary>
    public const int SealsAtOnceMax = 512;

    /// <summary>How long node load statistics are cached for replica placement.</summary>
    public static readonly TimeSpan PlacementFactsAge = TimeSpan.FromSeconds(1);

    /// <summary>Poll interval while a new topic waits for enough live nodes.</summary>
    public static readonly TimeSpan PlacementPause = TimeSpan.FromMilliseconds(50);

    /// <summary>How long topic creation waits for enough live nodes before it fails.</summary>
    public static readonly TimeSpan PlacementWaitMax = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Default rate at which a node scrubs (verifies the checksums of) its sealed replicas: about a terabyte in 36 hours.
    /// </summary>
    public const long ScrubBytesPerSecondDefault = 8L * 1024 * 1024;

    /// <summary>Maximum configurable scrub rate.</summary>
    public const long ScrubBytesPerSecondMax = 1L << 40;

    /// <summary>Default interval between scrub passes.</summary>
    public static readonly TimeSpan ScrubEveryDefault = TimeSpan.FromDays(7);

    /// <summary>Minimum interval between scrub passes.</summary>
    public static readonly TimeSpan ScrubEveryMin = TimeSpan.FromMilliseconds(100);

    /// <summary>Maximum interval between scrub passes.</summary>
    public static readonly TimeSpan ScrubEveryMax = TimeSpan.FromDays(366);

    /// <summary>Size of each scrub read.</summary>
    public const int ScrubPieceBytes = 256 * 1024;

    /// <summary>Maximum interval between checks for data to scrub.</summary>
    public static readonly TimeSpan ScrubPauseMax = TimeSpan.FromMinutes(1);

    /// <summary>
    /// After a node's data directory was replaced, the node marks its replicas of open segments as having lost records. This is the maximum
    /// number that it marks concurrently.
    /// </summary>
    public const int SegmentDoubtsAtOnceMax = 256;

    /// <summary>
    /// Maximum incomplete or corrupt replicas that a node lists when it reports its repair progress. Keeps the report within 1 MiB.
    /// </summary>
    public const int RepairReportSegmentsMax = 65_536;

    /// <summary>Timeout of a request for another node's replica repair progress.</summary>
    public static readonly TimeSpan RepairReportPatience = TimeSpan.FromSeconds(2);

    /// <summary>Inbound replica repair rate per node: half of a gigabit link.</summary>
    public const long RepairBytesPerSecond = 64L * 1024 * 1024;

    /// <summary>Maximum concurrent replica repairs per node. They share one rate limit.</summary>
    public const int RepairsPerNodeMax = 4;

    /// <summary>Maximum concurrent re-replications in the cluster.</summary>
    public const int RepairsAtOnceMax = 16;

    /// <summary>Maximum replica reassignments that one scan of the cluster's segments schedules.</summary>
    public const int RepairMovesPerLookMax = 1_024;

    /// <summary>Backoff after a failed segment repair.</summary>
    public static readonly TimeSpan RepairRest = TimeSpan.FromSeconds(5);

    /// <summary>Interval between scans for incomplete or missing replicas.</summary>
    public static readonly TimeSpan RepairInterval = TimeSpan.FromSeconds(1);

    /// <summary>How long a node may be down before its replicas are replaced. Longer than a restart.</summary>
    public static readonly TimeSpan ReplicaAwayMax = TimeSpan.FromMinutes(10);

    /// <summary>
    /// How long a node copies a segment replica for one request. If the copy is unfinished by then, the node responds with its progress.
    /// </summary>
    public static readonly TimeSpan CopyTurnMax = TimeSpan.FromSeconds(10);

    /// <summary>Timeout of a request that tells a node to copy a segment replica, including queueing time.</summary>
    public static readonly TimeSpan CopyPatience = TimeSpan.FromSeconds(30);

    /// <summary>
    /// A node copies a segment before the metadata lists the node as a replica. The copy is protected from deletion for this long after the
    /// last request to copy it.
    /// </summary>
    public static readonly TimeSpan CopyKeptMax = TimeSpan.FromMinutes(1);

    /// <summary>
    /// The minimum size at which a replica of an open segment frees the disk space below the log start offset. Smaller replicas wait until
    /// the segment is sealed.
    /// </summary>
    public const long OpenCopyTrimmedBytesMin = 16 * 1024 * 1024;

    /// <summary>Interval between retention checks on the Raft leader.</summary>
    public static readonly TimeSpan ClusterRetentionInterval = TimeSpan.FromSeconds(10);

    /// <summary>Maximum sealed segments whose size and age the Raft leader caches (40 MiB). A full cache is cleared.</summary>
    public const int SegmentSizesKeptMax = 500_000;

    /// <summary>Maximum requests for segment size and age in flight.</summary>
    public const int SegmentSizeQuestionsMax = 64;
}
