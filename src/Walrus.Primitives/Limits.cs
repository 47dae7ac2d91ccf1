namespace Walrus;

/// <summary>Shared size limits, timeouts and defaults. Names that end in <c>Patience</c> are timeouts.</summary>
/// <remarks>Hidden from IntelliSense because most values concern only the broker.</remarks>
[System.ComponentModel.EditorBrowsable(System.ComponentModel.EditorBrowsableState.Never)]
public static partial class Limits
{
    /// <summary>Maximum UTF-8 length of a topic or cursor name, as in Kafka.</summary>
    public const int NameCharsMax = 249;

    /// <summary>Default maximum body size of a native protocol frame (<c>--max-frame-bytes</c>).</summary>
    public const int FrameBytesDefault = 1024 * 1024;

    /// <summary>Minimum value of <c>--max-frame-bytes</c>. A smaller frame could not hold a command with a topic name.</summary>
    public const int FrameBytesMin = 64;

    /// <summary>Maximum value of <c>--max-frame-bytes</c>. An entry of this size must still fit in one batch.</summary>
    public const int FrameBytesMax = 16 * 1024 * 1024;

    /// <summary>
    /// The broker skips a native protocol frame that exceeds the configured limit, if the frame is at most this large. A larger frame
    /// closes the connection.
    /// </summary>
    public const int DroppedFrameBytesMax = 64 * 1024 * 1024;

    /// <summary>Maximum headers per entry.</summary>
    public const int EntryHeadersMax = 1_000;

    /// <summary>Maximum partitions per topic.</summary>
    public const int TopicPartitionsMax = 1_024;

    /// <summary>Maximum batch size, including the header. About a quarter of the default journal file.</summary>
    public const int BatchBytesMax = 17 * 1024 * 1024;

    /// <summary>Maximum entries per batch.</summary>
    public const int BatchEntriesMax = 1_000_000;

    /// <summary>Largest buffer that a batch builder retains between batches.</summary>
    public const int BatchBufferBytesKept = 128 * 1024;
}
