namespace Walrus.Peers;

/// <summary>This node's identity, and the limits and timeouts of its peer connections.</summary>
public sealed record PeerOptions
{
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
    /// The send queue size of each peer connection, up to <see cref="Limits.PeerSendQueueBytesMax"/>. An empty queue accepts a message of
    /// any size.
    /// </summary>
    public int SendQueueBytes { get; init; } = Limits.PeerSendQueueBytesDefault;

    /// <summary>
    /// The maximum payload size of a sent or received frame, up to <see cref="Limits.PeerFrameBytesMax"/>. Must be the same on all nodes.
    /// </summary>
    public int FrameBytesMax { get; init; } = Limits.PeerFrameBytesMax;

    /// <summary>The idle time after which a keep-alive ping is sent.</summary>
    public TimeSpan KeepAlive { get; init; } = Limits.PeerKeepAliveDefault;

    /// <summary>A connection that receives nothing for this long is closed. Must exceed the other nodes' <see cref="KeepAlive"/>.</summary>
    public TimeSpan IdleTimeout { get; init; } = Limits.PeerIdleDefault;

    /// <summary>The timeout for connecting and, separately, for the handshake.</summary>
    public TimeSpan HandshakeTimeout { get; init; } = Limits.PeerHandshakeDefault;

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
        ArgumentOutOfRangeException.ThrowIfGreaterThan(SendQueueBytes, Limits.PeerSendQueueBytesMax);
        ArgumentOutOfRangeException.ThrowIfLessThan(FrameBytesMax, Limits.PeerHandshakeBytesMax);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(FrameBytesMax, Limits.PeerFrameBytesMax);
        foreach (TimeSpan time in new[] { KeepAlive, IdleTimeout, HandshakeTimeout })
        {
            ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(time, TimeSpan.Zero);
            ArgumentOutOfRangeException.ThrowIfGreaterThan(time, Limits.PeerWaitMax);
        }

        if (IdleTimeout <= KeepAlive)
        {
            throw new ArgumentException(
                $"The idle timeout ({IdleTimeout}) must be longer than the keep-alive ({KeepAlive}).", nameof(IdleTimeout));
        }
    }
}
