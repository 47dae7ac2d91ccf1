namespace Walrus.Broker.Frontends.Native.Connections;

/// <summary>The limits on one connection's in-flight requests. Tests override them with small values.</summary>
internal sealed record WindowLimits
{
    /// <inheritdoc cref="Limits.RequestsInFlightMax"/>
    public int RequestsMax { get; init; } = Limits.RequestsInFlightMax;

    /// <inheritdoc cref="Limits.RequestBytesInFlightMax"/>
    public int RequestBytesMax { get; init; } = Limits.RequestBytesInFlightMax;

    /// <inheritdoc cref="Limits.CursorReadsInFlightMax"/>
    public int CursorReadsMax { get; init; } = Limits.CursorReadsInFlightMax;

    /// <inheritdoc cref="Limits.ReplyBytesInFlightMax"/>
    public int ReplyBytesMax { get; init; } = Limits.ReplyBytesInFlightMax;

    /// <summary>The initial size estimate for a response with records.</summary>
    public int EntryBytesMax { get; init; } = Limits.FrameBytesDefault;
}
