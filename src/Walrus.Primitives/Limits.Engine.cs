namespace Walrus;

/// <content>Limits for the embedded engine API.</content>
public static partial class Limits
{
    /// <summary>Maximum checkpoint interval of an at-least-once cursor, in entries.</summary>
    public const int CursorPersistEveryMax = 1_000_000;

    /// <summary>Maximum size of a durable value.</summary>
    public const int ValueBytesMax = 4 * 1024;

    /// <summary>Maximum durable values per store. Every checkpoint contains all of them.</summary>
    public const int ValuesMax = 1_024;

    /// <summary>Maximum start offset of a new topic.</summary>
    public const long StartOffsetMax = 1L << 62;

    /// <summary>
    /// How long the journal waits for a caller to finish enqueuing a write group: a bug in the caller must not stop the engine.
    /// </summary>
    public static readonly TimeSpan WriteGroupPatience = TimeSpan.FromSeconds(1);

    /// <summary>Capacity of each engine event subscriber's queue.</summary>
    public const int EventsPerWatcherMax = 1_024;
}
