namespace Walrus;

/// <summary>Sizes of the native protocol's frames, which clients and brokers share.</summary>
internal static class FrameLimits
{
    /// <summary>Maximum size of an authentication message.</summary>
    public const int LoginBytesMax = 32 * 1024;

    /// <summary>
    /// Bytes that each response counts toward <c>WindowLimits.ReplyBytesInFlightMax</c> for its memory overhead, even if it is empty.
    /// </summary>
    public const int ReplyBytesMin = 512;

    /// <summary>Default maximum body size of a native protocol frame (<c>--max-frame-bytes</c>).</summary>
    public const int BytesDefault = 1024 * 1024;

    /// <summary>Minimum value of <c>--max-frame-bytes</c>. A smaller frame could not hold a command with a topic name.</summary>
    public const int BytesMin = 64;

    /// <summary>Maximum value of <c>--max-frame-bytes</c>. An entry of this size must still fit in one batch.</summary>
    public const int BytesMax = 16 * 1024 * 1024;

    /// <summary>
    /// The broker skips a native protocol frame that exceeds the configured limit, if the frame is at most this large. A larger frame
    /// closes the connection.
    /// </summary>
    public const int DroppedFrameBytesMax = 64 * 1024 * 1024;
}
