namespace Walrus;

/// <content>Walrus.Peers: links between nodes.</content>
public static partial class Limits
{
    /// <summary>Maximum peer frame payload. Fits the largest batch plus replication headers.</summary>
    public const int PeerFrameBytesMax = 20 * 1024 * 1024;

    /// <summary>Maximum handshake payload. Limits the memory that an unauthenticated peer can use.</summary>
    public const int PeerHandshakeBytesMax = 1024;

    /// <summary>Maximum length of a peer host name (RFC 1035).</summary>
    public const int PeerHostCharsMax = 253;

    /// <summary>Maximum length of the error text in a response to a peer. Longer text is truncated.</summary>
    public const int PeerRefusalTextBytesMax = 512;

    /// <summary>Default send queue size per peer connection. A single larger frame is allowed.</summary>
    public const int PeerSendQueueBytesDefault = 8 * 1024 * 1024;

    /// <summary>Maximum configurable send queue size.</summary>
    public const int PeerSendQueueBytesMax = 256 * 1024 * 1024;

    /// <summary>Maximum queued frames per peer connection.</summary>
    public const int PeerSendQueueFramesMax = 16_384;

    /// <summary>Maximum senders blocked on a full send queue.</summary>
    public const int PeerSendWaitersMax = 4_096;

    /// <summary>Size of the buffers in which small frames are coalesced.</summary>
    public const int PeerSendChunkBytes = 64 * 1024;

    /// <summary>Send buffers pooled per peer connection.</summary>
    public const int PeerSendChunksKept = 4;

    /// <summary>Bytes between socket flushes. Large frames are split so that send progress can be tracked.</summary>
    public const int PeerFlushBytes = 256 * 1024;

    /// <summary>Maximum buffered inbound bytes per peer connection.</summary>
    public const int PeerReadBytesMax = 1024 * 1024;

    /// <summary>Maximum unprocessed messages per channel and connection. Reading pauses at this limit.</summary>
    public const int PeerInboxMessagesMax = 1_024;

    /// <summary>Maximum unprocessed message bytes per channel and connection. A single larger message is allowed.</summary>
    public const int PeerInboxBytesMax = 4 * 1024 * 1024;

    /// <summary>Maximum requests in flight per peer connection, enforced on both sides.</summary>
    public const int PeerRequestsInFlightMax = 4_096;

    /// <summary>Maximum inbound request bytes in flight per peer connection. A single larger request is allowed.</summary>
    public const int PeerRequestBytesHandledMax = 64 * 1024 * 1024;

    /// <summary>Has no effect. Kept so that programs written for the first release still compile.</summary>
    [Obsolete("This limit has no effect: the peer protocol does not use streams.")]
    public const int PeerStreamsMax = 16;

    /// <inheritdoc cref="PeerStreamsMax"/>
    [Obsolete("This limit has no effect: the peer protocol does not use streams.")]
    public const int PeerStreamWindowBytes = 1024 * 1024;

    /// <summary>Maximum inbound peer connections. Each peer uses three.</summary>
    public const int PeerConnectionsMax = 2_048;

    /// <summary>Maximum peers tracked, including former members.</summary>
    public const int PeersKnownMax = 1_024;

    /// <summary>
    /// Maximum IDs of removed nodes that a node remembers in order to reject their connections. The oldest are evicted first.
    /// </summary>
    public const int PeersRemovedMax = 4_096;

    /// <summary>Minimum interval between timeout and keep-alive checks.</summary>
    public static readonly TimeSpan PeerSweepInterval = TimeSpan.FromMilliseconds(25);

    /// <summary>
    /// Maximum interval between timeout and keep-alive checks. A request timeout shorter than this may take this long to fire.
    /// </summary>
    public static readonly TimeSpan PeerSweepIntervalMax = TimeSpan.FromMilliseconds(100);

    /// <summary>Multiplier for the keep-alive interval and idle timeout of lower-priority peer connections.</summary>
    public const int PeerQuietLaneFactor = 4;

    /// <summary>
    /// If the periodic timeout check runs more than this late, the node assumes that its own process was paused. The pause then does not
    /// count toward peers' idle timeouts.
    /// </summary>
    public static readonly TimeSpan PeerPauseMin = TimeSpan.FromMilliseconds(100);

    /// <summary>Default peer keep-alive interval.</summary>
    public static readonly TimeSpan PeerKeepAliveDefault = TimeSpan.FromSeconds(1);

    /// <summary>Default peer idle timeout: five keep-alive intervals.</summary>
    public static readonly TimeSpan PeerIdleDefault = TimeSpan.FromSeconds(5);

    /// <summary>How long sends may make no progress before the connection is closed. Allows for normal backpressure.</summary>
    public static readonly TimeSpan PeerStuckMax = TimeSpan.FromSeconds(60);

    /// <summary>Maximum configurable peer timeout.</summary>
    public static readonly TimeSpan PeerWaitMax = TimeSpan.FromDays(1);

    /// <summary>Default timeout for connecting, and separately for the handshake.</summary>
    public static readonly TimeSpan PeerHandshakeDefault = TimeSpan.FromSeconds(3);

    /// <summary>Initial reconnect backoff.</summary>
    public static readonly TimeSpan PeerBackoffMin = TimeSpan.FromMilliseconds(50);

    /// <summary>Maximum reconnect backoff.</summary>
    public static readonly TimeSpan PeerBackoffMax = TimeSpan.FromSeconds(2);

    /// <summary>Connection uptime after which the reconnect backoff resets.</summary>
    public static readonly TimeSpan PeerStableAfter = TimeSpan.FromSeconds(5);

    /// <summary>How long a stopping node waits for requests in flight and for queues to empty.</summary>
    public static readonly TimeSpan PeerDrainMax = TimeSpan.FromSeconds(5);

    /// <summary>Timeout for sending buffered data on close, after which the connection is aborted.</summary>
    public static readonly TimeSpan PeerCloseMax = TimeSpan.FromSeconds(1);
}
