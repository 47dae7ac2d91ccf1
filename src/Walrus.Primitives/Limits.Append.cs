namespace Walrus;

/// <content>Limits for append queues, group commit and pools.</content>
public static partial class Limits
{
    /// <summary>Maximum size of a record batch that the storage engine builds by combining separate appends.</summary>
    public const int CoalescedBatchBytesMax = 256 * 1024;

    /// <summary>Maximum queued bytes not yet written to the journal. Further appends wait.</summary>
    public const long StagedBytesMax = 64L * 1024 * 1024;

    /// <summary>
    /// Bytes that one group commit writes before it flushes, so that a small durable append does not wait long behind a bulk load.
    /// </summary>
    public const long FlushGroupBytesMax = 8L * 1024 * 1024;

    /// <summary>Maximum bytes written to the journal but not yet flushed, if the fsync policy does not flush every append.</summary>
    public const long UnflushedBytesMax = 32L * 1024 * 1024;

    /// <summary>The limit on unflushed journal bytes is lowered on a slow disk, but never below this value.</summary>
    public const long UnflushedBytesMin = 8L * 1024 * 1024;

    /// <summary>Capacity of the append request pool.</summary>
    public const int PooledRequestsMax = 4_096;

    /// <summary>Capacity of the batch builder pool.</summary>
    public const int PooledBatchesMax = 512;
}
