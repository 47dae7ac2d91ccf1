namespace Walrus;

/// <content>The node: connections, requests in flight, rollover, shutdown.</content>
public static partial class Limits
{
    /// <summary>Client connections served at once by default: what a file descriptor limit of 20,000 bears beside the store's own files.</summary>
    public const int ConnectionsDefault = 10_000;

    /// <summary>The largest value that <c>--max-connections</c> takes: more than any one machine's ports and memory serve.</summary>
    public const int ConnectionsMax = 1_000_000;

    /// <summary>
    /// Free file descriptors that client connections leave to the store, the links to other nodes and the runtime; where the process may have few, an eighth of
    /// them.
    /// </summary>
    public const int DescriptorsKept = 256;

    /// <summary>
    /// Connections to the port for health and metrics: probes and scrapers are few, and others must not take the descriptors that the store needs.
    /// </summary>
    public const int HttpConnectionsMax = 256;

    /// <summary>
    /// Bytes of requests that one connection has read ahead from its socket: one large read, and what a sender that is never served can occupy.
    /// </summary>
    public const int ConnectionReadBytesMax = 256 * 1024;

    /// <summary>Bytes of answers that one HTTP connection has handed to its socket before it waits for the client to read.</summary>
    public const int ConnectionWriteBytesMax = 512 * 1024;

    /// <summary>Requests of one connection in flight: enough to fill a group commit from one client, little enough to forget about.</summary>
    public const int RequestsInFlightMax = 1_024;

    /// <summary>Bytes of requests of one connection in flight; one request alone may always go, whatever its size.</summary>
    public const int RequestBytesInFlightMax = 4 * 1024 * 1024;

    /// <summary>Cursor reads of one connection in flight. Each may bring an entry as large as a frame into memory, so there are fewer than requests.</summary>
    public const int CursorReadsInFlightMax = 128;

    /// <summary>Bytes of answers of one connection that wait for their turn or are expected from reads in flight.</summary>
    public const int ReplyBytesInFlightMax = 4 * 1024 * 1024;

    /// <summary>Bytes that an answer is counted with at least: its slot, its task and its frame.</summary>
    public const int ReplyBytesMin = 512;

    /// <summary>How long a connection may stand still in the middle of a frame by default.</summary>
    public static readonly TimeSpan FrameIdleDefault = TimeSpan.FromSeconds(30);

    /// <summary>The shortest such time: below it a lost and repeated packet would cut honest clients.</summary>
    public static readonly TimeSpan FrameIdleMin = TimeSpan.FromMilliseconds(100);

    /// <summary>The longest such time.</summary>
    public static readonly TimeSpan FrameIdleMax = TimeSpan.FromHours(1);

    /// <summary>
    /// After this time without a word on a client's connection the system asks whether its machine is still there: one that lost its power or its network says
    /// no goodbye. Less than the four minutes after which the first load balancers forget a connection.
    /// </summary>
    public static readonly TimeSpan ConnectionProbeAfter = TimeSpan.FromMinutes(2);

    /// <summary>How long a connection that is refused may take to show which protocol it speaks: a refusal in words is for the text protocol.</summary>
    public static readonly TimeSpan RefusedWordsMax = TimeSpan.FromSeconds(1);

    /// <summary>Entries after which a segment is sealed (<c>WALRUS_MAX_SEGMENT_ENTRIES</c>): Walrus's default.</summary>
    public const long SegmentEntriesDefault = 1_000_000;

    /// <summary>Time between two looks of the rollover monitor (<c>WALRUS_MONITOR_CHECK_MS</c>): Walrus's default.</summary>
    public static readonly TimeSpan MonitorIntervalDefault = TimeSpan.FromSeconds(10);

    /// <summary>The shortest time between two looks of the rollover monitor: Walrus's bound.</summary>
    public static readonly TimeSpan MonitorIntervalMin = TimeSpan.FromMilliseconds(10);

    /// <summary>The longest: what a .NET timer takes is 49 days.</summary>
    public static readonly TimeSpan MonitorIntervalMax = TimeSpan.FromDays(30);

    /// <summary>
    /// Topics that <c>/metrics</c> names, and consumer groups: a monitoring system pays for each name. The oldest topics, and the groups that are furthest
    /// behind.
    /// </summary>
    public const int NamesInMetricsMax = 1_000;

    /// <summary>How long a scrape waits for other nodes to say how far consumers are behind; then it gets what was known before.</summary>
    public static readonly TimeSpan MetricsPatience = TimeSpan.FromSeconds(2);

    /// <summary>How long a node without others to take over stays after its store has failed, so that probes see why.</summary>
    public static readonly TimeSpan FailureShownFor = TimeSpan.FromSeconds(2);

    /// <summary>Time between two looks whether the files of certificates were written anew.</summary>
    public static readonly TimeSpan CertificateLookInterval = TimeSpan.FromSeconds(30);

    /// <summary>How long a stopping node lets connections finish what is in flight before it cuts them.</summary>
    public static readonly TimeSpan ShutdownDrainMax = TimeSpan.FromSeconds(14);

    /// <summary>
    /// The same when the store has failed: answers that are ready still go out, and the node waits no longer than this for others to take over what the node
    /// leads.
    /// </summary>
    public static readonly TimeSpan FailedDrainMax = TimeSpan.FromSeconds(1);

    /// <summary>How long a stopping node waits for the store to flush and close after that: 30 s in all, the grace period of most supervisors.</summary>
    public static readonly TimeSpan ShutdownCloseMax = TimeSpan.FromSeconds(10);
}
