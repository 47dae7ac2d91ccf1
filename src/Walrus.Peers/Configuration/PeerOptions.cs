namespace Walrus.Peers;

/// <summary>This node's identity, and the limits and timeouts of its peer connections.</summary>
public sealed record PeerOptions
{
    /// <summary>Maximum peer frame payload. Fits the largest batch plus replication headers.</summary>
    public const int PeerFrameBytesMax = 20 * 1024 * 1024;

    /// <summary>Maximum handshake payload. Limits the memory that an unauthenticated peer can use.</summary>
    public const int HandshakeBytesMax = 1024;

    /// <summary>Default send queue size per peer connection. A single larger frame is allowed.</summary>
    public const int SendQueueBytesDefault = 8 * 1024 * 1024;

    /// <summary>Maximum configurable send queue size.</summary>
    public const int SendQueueBytesMax = 256 * 1024 * 1024;

    /// <summary>Maximum buffered inbound bytes per peer connection.</summary>
    public const int ReadBytesMax = 1024 * 1024;

    /// <summary>Maximum requests in flight per peer connection, enforced on both sides.</summary>
    public const int PeerRequestsInFlightMax = 4_096;

    /// <summary>Maximum inbound peer connections. Each peer uses three.</summary>
    public const int ConnectionsMax = 2_048;

    /// <summary>Minimum interval between timeout and keep-alive checks.</summary>
    public static readonly TimeSpan SweepInterval = TimeSpan.FromMilliseconds(25);

    /// <summary>
    /// Maximum interval between timeout and keep-alive checks. A request timeout shorter than this may take this long to fire.
    /// </summary>
    public static readonly TimeSpan SweepIntervalMax = TimeSpan.FromMilliseconds(100);

    /// <summary>Default peer keep-alive interval.</summary>
    public static readonly TimeSpan KeepAliveDefault = TimeSpan.FromSeconds(1);

    /// <summary>Default peer idle timeout: five keep-alive intervals.</summary>
    public static readonly TimeSpan IdleDefault = TimeSpan.FromSeconds(5);

    /// <summary>How long sends may make no progress before the connection is closed. Allows for normal backpressure.</summary>
    public static readonly TimeSpan StuckMax = TimeSpan.FromSeconds(60);

    /// <summary>Maximum configurable peer timeout.</summary>
    public static readonly TimeSpan WaitMax = TimeSpan.FromDays(1);

    /// <summary>Default timeout for connecting, and separately for the handshake.</summary>
    public static readonly TimeSpan HandshakeDefault = TimeSpan.FromSeconds(3);

    /// <summary>How long a stopping node waits for requests in flight and for queues to empty.</summary>
    public static readonly TimeSpan DrainMax = TimeSpan.FromSeconds(5);

    /// <summary>The identity sent in every handshake.</summary>
    public required PeerIdentity Identity { get; init; }

    /// <summary>
    /// Whether guests, which are joining nodes without an ID, may call handlers registered with <see cref="PeerServices.OnGuestRequest"/>.
    /// </summary>
    public bool TakesGuests { get; init; }

    /// <summary>
    /// Whether to reject all peers except guests (joining nodes without an ID). Set while this node has not joined a cluster yet.
    /// </summary>
    public bool TakesOnlyGuests { get; init; }

    /// <summary>
    /// Mutual TLS settings, or null for plaintext. Nodes with and without TLS can connect only if <see cref="PeerTls.TakesPlain"/> is set.
    /// </summary>
    public PeerTls? Tls { get; init; }

    /// <summary>
    /// The send queue size of each peer connection, up to <see cref="SendQueueBytesMax"/>. An empty queue accepts a message of
    /// any size.
    /// </summary>
    public int SendQueueBytes { get; init; } = SendQueueBytesDefault;

    /// <summary>
    /// The maximum payload size of a sent or received frame, up to <see cref="PeerFrameBytesMax"/>. Must be the same on all nodes.
    /// </summary>
    public int FrameBytesMax { get; init; } = PeerFrameBytesMax;

    /// <summary>The idle time after which a keep-alive ping is sent.</summary>
    public TimeSpan KeepAlive { get; init; } = KeepAliveDefault;

    /// <summary>A connection that receives nothing for this long is closed. Must exceed the other nodes' <see cref="KeepAlive"/>.</summary>
    public TimeSpan IdleTimeout { get; init; } = IdleDefault;

    /// <summary>The timeout for connecting and, separately, for the handshake.</summary>
    public TimeSpan HandshakeTimeout { get; init; } = HandshakeDefault;

    internal void Validate()
    {
        if (Identity.Node.Value <= 0 || Identity.Incarnation.Value <= 0 || Identity.Cluster == ClusterId.None)
        {
            throw new ArgumentException(
                "The identity needs a cluster ID, a positive node ID and a positive incarnation.", nameof(Identity));
        }

        CheckBounds();
    }

    /// <summary>Validates all options except the IDs, which a joining node does not have yet.</summary>
    internal void CheckBounds()
    {
        ArgumentOutOfRangeException.ThrowIfZero(Identity.Advertised.Port, nameof(Identity));
        ArgumentOutOfRangeException.ThrowIfLessThan(SendQueueBytes, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(SendQueueBytes, SendQueueBytesMax);
        ArgumentOutOfRangeException.ThrowIfLessThan(FrameBytesMax, HandshakeBytesMax);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(FrameBytesMax, PeerFrameBytesMax);
        foreach (TimeSpan time in new[] { KeepAlive, IdleTimeout, HandshakeTimeout })
        {
            ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(time, TimeSpan.Zero);
            ArgumentOutOfRangeException.ThrowIfGreaterThan(time, WaitMax);
        }

        if (IdleTimeout <= KeepAlive)
        {
            throw new ArgumentException(
                $"The idle timeout ({IdleTimeout}) must be longer than the keep-alive ({KeepAlive}).", nameof(IdleTimeout));
        }
    }
}
