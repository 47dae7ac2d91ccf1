namespace Walrus;

/// <content>Limits for cluster metadata, replica placement and segment rollover.</content>
public static partial class Limits
{
    /// <summary>
    /// Maximum offset, epoch, incarnation, id or byte count in cluster metadata. Leaves headroom so that sums do not overflow.
    /// </summary>
    public const long MetadataNumberMax = 1L << 60;

    /// <summary>Maximum segment number. A partition that rolls over every second reaches it in 34 years.</summary>
    public const int SegmentNumberMax = 1 << 30;

    /// <summary>Maximum topics per cluster.</summary>
    public const int ClusterTopicsMax = 100_000;

    /// <summary>
    /// Cluster-wide segment count at which new topics and ordinary segment rollovers are rejected. The metadata of each segment takes about
    /// 190 bytes on every node.
    /// </summary>
    public const int ClusterSegmentsRolloverMax = 4_000_000;

    /// <summary>Maximum segments per cluster. Exceeds the rollover limit so that failover can still create segments.</summary>
    public const int ClusterSegmentsMax = 5_000_000;

    /// <summary>The maximum number of partitions whose log start offsets can be advanced by a single metadata command.</summary>
    public const int StartsAtOnceMax = 10_000;

    /// <summary>
    /// Maximum total characters of a topic's extra configs, which the cluster metadata stores as text without interpreting them.
    /// </summary>
    public const int KeptSettingsCharsMax = 4_096;

    /// <summary>Maximum nodes in the metadata, including removed nodes.</summary>
    public const int ClusterNodesMax = 1_024;

    /// <summary>Maximum replication factor.</summary>
    public const int ReplicationFactorMax = 7;

    /// <summary>Default replication factor.</summary>
    public const int ReplicationFactorDefault = 3;

    /// <summary>Default segment size that triggers a rollover.</summary>
    public const long SegmentBytesDefault = 1024L * 1024 * 1024;

    /// <summary>Maximum size of the JSON in a settings request.</summary>
    public const int SettingsJsonBytesMax = 4_096;

    /// <summary>Maximum characters of an unknown setting name quoted in an error.</summary>
    public const int SettingNameCharsShown = 40;

    /// <summary>Maximum length of a node name.</summary>
    public const int NodeNameCharsMax = 64;

    /// <summary>Maximum length of an advertised host name (RFC 1035).</summary>
    public const int NodeHostCharsMax = 253;

    /// <summary>
    /// The allowed leader imbalance. A node can still be chosen to lead a new segment while it leads this many more open segments than the
    /// least loaded node.
    /// </summary>
    public const int LeadershipSlackSegments = 1;

    /// <summary>
    /// The maximum number of segments that one periodic check rolls over in order to drain a node, restore replicas or balance leaders.
    /// Each rollover briefly pauses producers.
    /// </summary>
    public const int TidyRolloversPerLookMax = 32;

    /// <summary>Maximum concurrent rollovers.</summary>
    public const int RolloversAtOnceMax = 256;

    /// <summary>
    /// How long a segment rollover waits for pending appends to commit before it is aborted. Shorter than the request timeout.
    /// </summary>
    public static readonly TimeSpan RolloverDrainMax = TimeSpan.FromSeconds(6);

    /// <summary>Backoff before a node retries a failed Raft proposal to roll over a segment.</summary>
    public static readonly TimeSpan RolloverRetryPause = TimeSpan.FromMilliseconds(50);

    /// <summary>How often a node rechecks which segments it leads while the cluster metadata is unchanged.</summary>
    public static readonly TimeSpan LeaseInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>Interval at which a node resends its disk-full status.</summary>
    public static readonly TimeSpan FullDiskNoticeInterval = TimeSpan.FromSeconds(10);

    /// <summary>How long a node whose disk was full must have free space again before it may lead segments.</summary>
    public static readonly TimeSpan FullDiskRest = TimeSpan.FromMinutes(10);

    /// <summary>Interval at which a node with a full disk tries to transfer its leaderships.</summary>
    public static readonly TimeSpan FullDiskLookInterval = TimeSpan.FromSeconds(1);

    /// <summary>Maximum voters in the metadata quorum.</summary>
    public const int ClusterVotersMax = 5;

    /// <summary>Timeout for joining a cluster at startup.</summary>
    public static readonly TimeSpan JoinWaitMax = TimeSpan.FromSeconds(60);

    /// <summary>Maximum backoff between join attempts.</summary>
    public static readonly TimeSpan JoinPause = TimeSpan.FromMilliseconds(250);

    /// <summary>Initial backoff between join attempts.</summary>
    public static readonly TimeSpan JoinPauseMin = TimeSpan.FromMilliseconds(25);

    /// <summary>
    /// Maximum node id. A Raft member id combines a 40-bit node id with a 20-bit count of the node's data directory replacements.
    /// </summary>
    public const long NodeIdMax = (1L << 40) - 1;

    /// <summary>Maximum number of times that a node can rejoin under the same ID after losing its data directory.</summary>
    public const long NodeStoresMax = (1L << 20) - 1;

    /// <summary>
    /// How long a node with an empty data directory keeps trying to join while the cluster still considers a node with the same ID alive.
    /// </summary>
    public static readonly TimeSpan FormerStoreWaitMax = TimeSpan.FromSeconds(8);

    /// <summary>Timeout of a join request.</summary>
    public static readonly TimeSpan JoinAnswerMax = TimeSpan.FromSeconds(12);

    /// <summary>
    /// How long a cluster member tries to register a joining node in the metadata. Shorter than <see cref="JoinAnswerMax"/>, so that the
    /// joining node receives the error before its request times out.
    /// </summary>
    public static readonly TimeSpan JoinProposalMax = TimeSpan.FromSeconds(10);

    /// <summary>Maximum size of a join request.</summary>
    public const int JoinQuestionBytesMax = 4 * 1024;

    /// <summary>
    /// How long a node waits for its metadata to catch up with the Raft leader before it reports that a topic does not exist.
    /// </summary>
    public static readonly TimeSpan TopicLookupMax = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Period of the one timer that drives a node's periodic tasks. A task shares this timer if its interval is a multiple of the period.
    /// </summary>
    public static readonly TimeSpan NodeBeat = TimeSpan.FromMilliseconds(100);

    /// <summary>Raft heartbeat interval in ticks: a fifth of the minimum election timeout.</summary>
    public const int NodeHeartbeatTicks = 2;

    /// <summary>Idle time after which a node sends a keep-alive to a peer.</summary>
    public static readonly TimeSpan NodeKeepAlive = TimeSpan.FromMilliseconds(300);

    /// <summary>
    /// How long a peer may send nothing before it is disconnected and loses its segment leaderships. Time during which this node's own
    /// process was paused does not count.
    /// </summary>
    public static readonly TimeSpan NodeSilenceMax = TimeSpan.FromMilliseconds(1_400);

    /// <summary>Timeout for leadership transfer during graceful shutdown.</summary>
    public static readonly TimeSpan HandOverMax = TimeSpan.FromSeconds(6);

    /// <summary>How long a read waits for a leaderless segment to fail over.</summary>
    public static readonly TimeSpan ReadWaitMax = TimeSpan.FromSeconds(6);

    /// <summary>How long an end offset request waits for a leaderless partition.</summary>
    public static readonly TimeSpan EndWaitMax = TimeSpan.FromSeconds(3);

    /// <summary>Retry interval for reads of a leaderless segment.</summary>
    public static readonly TimeSpan ReadPause = TimeSpan.FromMilliseconds(50);
}
