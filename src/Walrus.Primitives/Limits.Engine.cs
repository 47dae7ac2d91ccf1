namespace Walrus;

/// <content>Limits for the embedded engine API.</content>
public static partial class Limits
{
    /// <summary>The most entries that an at-least-once consumer can be configured to read between writes of its position.</summary>
    public const int CursorPersistEveryMax = 1_000_000;

    /// <summary>Maximum size of a value in the storage engine's durable key-value store.</summary>
    public const int ValueBytesMax = 4 * 1024;

    /// <summary>Maximum entries in the storage engine's durable key-value store. Every metadata checkpoint contains all entries.</summary>
    public const int ValuesMax = 1_024;

    /// <summary>Maximum start offset of a new topic.</summary>
    public const long StartOffsetMax = 1L << 62;

    /// <summary>
    /// How long the journal waits for a caller to finish queueing writes that must share one flush. The limit keeps a bug in the caller
    /// from stopping the engine.
    /// </summary>
    public static readonly TimeSpan WriteGroupPatience = TimeSpan.FromSeconds(1);

    /// <summary>Capacity of each engine event subscriber's queue.</summary>
    public const int EventsPerWatcherMax = 1_024;
}
