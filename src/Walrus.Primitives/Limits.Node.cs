namespace Walrus;

/// <content>Limits for a node's client connections, requests in flight, segment rollover and shutdown.</content>
public static partial class Limits
{
    /// <summary>Default client connection limit. Fits a file descriptor limit of 20,000.</summary>
    public const int ConnectionsDefault = 10_000;

    /// <summary>Maximum value of <c>--max-connections</c>.</summary>
    public const int ConnectionsMax = 1_000_000;

    /// <summary>File descriptors reserved for storage, peers and the runtime. At most an eighth of the process limit.</summary>
    public const int DescriptorsKept = 256;

    /// <summary>Maximum connections to the health and metrics port.</summary>
    public const int HttpConnectionsMax = 2048;

    /// <summary>Maximum buffered request bytes per connection.</summary>
    public const int ConnectionReadBytesMax = 256 * 1024;

    /// <summary>Maximum buffered response bytes per HTTP connection.</summary>
    public const int ConnectionWriteBytesMax = 512 * 1024;

    /// <summary>Maximum requests in flight per connection.</summary>
    public const int RequestsInFlightMax = 1_024;

    /// <summary>Maximum request bytes in flight per connection. A single larger request is allowed.</summary>
    public const int RequestBytesInFlightMax = 4 * 1024 * 1024;

    /// <summary>
    /// Maximum GET and consumer group requests in flight per connection. Each response may be as large as the frame size limit.
    /// </summary>
    public const int CursorReadsInFlightMax = 128;

    /// <summary>
    /// Maximum response bytes per connection. Counts queued responses and the estimated size of responses that are not ready yet.
    /// </summary>
    public const int ReplyBytesInFlightMax = 4 * 1024 * 1024;

    /// <summary>
    /// Bytes that each response counts toward <see cref="ReplyBytesInFlightMax"/> for its memory overhead, even if it is empty.
    /// </summary>
    public const int ReplyBytesMin = 512;

    /// <summary>Default idle timeout for a partly received frame.</summary>
    public static readonly TimeSpan FrameIdleDefault = TimeSpan.FromSeconds(30);

    /// <summary>Minimum frame idle timeout.</summary>
    public static readonly TimeSpan FrameIdleMin = TimeSpan.FromMilliseconds(100);

    /// <summary>Maximum frame idle timeout.</summary>
    public static readonly TimeSpan FrameIdleMax = TimeSpan.FromHours(1);

    /// <summary>
    /// TCP keep-alive idle time for client connections. Shorter than the four-minute idle timeout of some load balancers.
    /// </summary>
    public static readonly TimeSpan ConnectionProbeAfter = TimeSpan.FromMinutes(2);

    /// <summary>
    /// How long a node waits for the first bytes of a connection that it is rejecting, to detect the protocol. Only native protocol clients
    /// receive an error message.
    /// </summary>
    public static readonly TimeSpan RefusedWordsMax = TimeSpan.FromSeconds(1);

    /// <summary>Default entry count that triggers a rollover (<c>WALRUS_MAX_SEGMENT_ENTRIES</c>).</summary>
    public const long SegmentEntriesDefault = 1_000_000;

    /// <summary>Default rollover check interval (<c>WALRUS_MONITOR_CHECK_MS</c>).</summary>
    public static readonly TimeSpan MonitorIntervalDefault = TimeSpan.FromSeconds(10);

    /// <summary>Minimum rollover check interval.</summary>
    public static readonly TimeSpan MonitorIntervalMin = TimeSpan.FromMilliseconds(10);

    /// <summary>Maximum rollover check interval.</summary>
    public static readonly TimeSpan MonitorIntervalMax = TimeSpan.FromDays(30);

    /// <summary>
    /// Maximum number of topics, and of consumer groups, that get their own label value in <c>/metrics</c>. The oldest topics and the
    /// groups with the most lag are chosen.
    /// </summary>
    public const int NamesInMetricsMax = 1_000;

    /// <summary>Timeout for collecting consumer lag during a scrape, after which cached values are used.</summary>
    public static readonly TimeSpan MetricsPatience = TimeSpan.FromSeconds(2);

    /// <summary>How long a standalone broker keeps running after a fatal error, so that health probes can read the cause.</summary>
    public static readonly TimeSpan FailureShownFor = TimeSpan.FromSeconds(2);

    /// <summary>Interval between checks for changed certificate files.</summary>
    public static readonly TimeSpan CertificateLookInterval = TimeSpan.FromSeconds(30);

    /// <summary>Timeout for draining requests in flight at shutdown.</summary>
    public static readonly TimeSpan ShutdownDrainMax = TimeSpan.FromSeconds(14);

    /// <summary>Timeout for draining requests and transferring leadership after a storage failure.</summary>
    public static readonly TimeSpan FailedDrainMax = TimeSpan.FromSeconds(1);

    /// <summary>Timeout for closing the store. Keeps the whole shutdown within the usual 30 s grace period.</summary>
    public static readonly TimeSpan ShutdownCloseMax = TimeSpan.FromSeconds(10);
}
