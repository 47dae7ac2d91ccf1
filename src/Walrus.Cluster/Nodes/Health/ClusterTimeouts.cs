using Walrus.Peers;

namespace Walrus.Cluster;

/// <summary>
/// The failure timeout and the timeouts that follow it. Heartbeat intervals do not depend on it, so nodes with different values work
/// together.
/// </summary>
/// <param name="Failure">How long a peer may be silent before it counts as unreachable.</param>
public sealed record ClusterTimeouts(TimeSpan Failure)
{
    /// <summary>How long a read waits for a leaderless segment to fail over.</summary>
    public static readonly TimeSpan ReadWaitMax = TimeSpan.FromSeconds(6);

    /// <summary>Poll interval while a new topic waits for enough live nodes.</summary>
    public static readonly TimeSpan PlacementPause = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// How long a peer may send nothing before it is disconnected and loses its segment leaderships. Time during which this node's own
    /// process was paused does not count.
    /// </summary>
    public static readonly TimeSpan NodeSilenceMax = TimeSpan.FromMilliseconds(1_400);

    /// <summary>How long an end offset request waits for a leaderless partition.</summary>
    public static readonly TimeSpan EndWaitMax = TimeSpan.FromSeconds(3);

    /// <summary>Retry interval for reads of a leaderless segment.</summary>
    public static readonly TimeSpan ReadPause = TimeSpan.FromMilliseconds(50);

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

    /// <summary>Timeout of a remote read, after which another replica is tried.</summary>
    public static readonly TimeSpan SegmentReadPatience = TimeSpan.FromSeconds(2);

    /// <summary>How long a long poll for a remote leader's high watermark waits. Limits the delay if a notification is lost.</summary>
    public static readonly TimeSpan SegmentWaitMax = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long a failover waits for the remaining replicas to report their end offsets after a quorum has responded. They may hold
    /// additional entries.
    /// </summary>
    public static readonly TimeSpan SealStragglerPatience = TimeSpan.FromMilliseconds(100);

    /// <summary>Initial retry backoff for an unresponsive replica while a failover determines a segment's final length.</summary>
    public static readonly TimeSpan SealRetryMin = TimeSpan.FromMilliseconds(50);

    /// <summary>How long a leader may be disconnected before its segments fail over.</summary>
    public static readonly TimeSpan LeaderSilenceMax = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long a node copies a segment replica for one request. If the copy is unfinished by then, the node responds with its progress.
    /// </summary>
    public static readonly TimeSpan CopyTurnMax = TimeSpan.FromSeconds(10);

    /// <summary>
    /// A node copies a segment before the metadata lists the node as a replica. The copy is protected from deletion for this long after the
    /// last request to copy it.
    /// </summary>
    public static readonly TimeSpan CopyKeptMax = TimeSpan.FromMinutes(1);

    /// <summary>The smallest failure timeout.</summary>
    public static readonly TimeSpan FailureMin = TimeSpan.FromSeconds(1);

    /// <summary>The largest failure timeout.</summary>
    public static readonly TimeSpan FailureMax = TimeSpan.FromSeconds(60);

    /// <summary>The interval between a node's health reports, and between its disk probes.</summary>
    internal static readonly TimeSpan ReportInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>The timeouts of a node without <c>--failure-timeout</c>.</summary>
    public static ClusterTimeouts Default { get; } = new(NodeSilenceMax);

    /// <summary>How long a leader whose connection was closed may take to reconnect before its segments fail over.</summary>
    internal TimeSpan Reconnect => Scale(LeaderSilenceMax);

    /// <summary>The timeout for connecting to a peer, and for the handshake.</summary>
    internal TimeSpan Handshake => Scale(PeerOptions.HandshakeDefault);

    /// <summary>The shortest Raft election timeout.</summary>
    internal TimeSpan Election => RaftLimits.TickDefault * ElectionTicks;

    internal int ElectionTicks => (int)Math.Ceiling(RaftLimits.ElectionTicksDefault * (Failure / NodeSilenceMax));

    /// <summary>How long a health report is valid.</summary>
    internal TimeSpan ReportExpiry => Failure + ReportInterval;

    /// <summary>How long a slow disk or a broken link must last before it counts. Longer than <see cref="ReportExpiry"/>.</summary>
    internal TimeSpan Confirmation => Failure * 2;

    /// <summary>The delay from which a disk is slow, if most other disks are much faster.</summary>
    internal TimeSpan SlowDisk => Failure / 2;

    /// <summary>The delay from which a slow disk counts as hung.</summary>
    internal TimeSpan HungDisk => Failure * 4;

    /// <summary>The delay from which a disk counts as hung, however slow the other disks are.</summary>
    internal TimeSpan HungDiskInAnyCase => Failure * 20;

    /// <summary>How long a node must be healthy after its first fault before it leads again.</summary>
    internal TimeSpan Recovery => Failure * 10;

    /// <summary>Scales a timeout that suits the default failure timeout.</summary>
    public TimeSpan Scale(TimeSpan timeout) => timeout * (Failure / NodeSilenceMax);
}
