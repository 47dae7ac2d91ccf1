namespace Walrus.Broker.Frontends.Native.Connections;

/// <summary>The limits on one connection's in-flight requests. Tests override them with small values.</summary>
internal sealed record WindowLimits
{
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

    /// <inheritdoc cref="RequestsInFlightMax"/>
    public int RequestsMax { get; init; } = RequestsInFlightMax;

    /// <inheritdoc cref="RequestBytesInFlightMax"/>
    public int RequestBytesMax { get; init; } = RequestBytesInFlightMax;

    /// <inheritdoc cref="CursorReadsInFlightMax"/>
    public int CursorReadsMax { get; init; } = CursorReadsInFlightMax;

    /// <inheritdoc cref="ReplyBytesInFlightMax"/>
    public int ReplyBytesMax { get; init; } = ReplyBytesInFlightMax;

    /// <summary>The initial size estimate for a response with records.</summary>
    public int EntryBytesMax { get; init; } = FrameLimits.BytesDefault;
}
