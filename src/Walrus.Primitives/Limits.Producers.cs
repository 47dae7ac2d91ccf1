namespace Walrus;

/// <content>Limits for idempotent producers.</content>
public static partial class Limits
{
    /// <summary>The longest timeout that a transactional producer may request: Kafka's <c>transaction.max.timeout.ms</c>.</summary>
    public static readonly TimeSpan TransactionTimeoutMax = TimeSpan.FromMinutes(15);

    /// <summary>A transaction that is idle this long has outlived every timeout, so its coordinator may have lost it.</summary>
    public static readonly TimeSpan TransactionAbandonedAfter = TimeSpan.FromMinutes(16);

    /// <summary>
    /// Sequence ranges retained per producer and partition. Twice the in-flight limit, because failover may truncate that many batches.
    /// </summary>
    public const int ProducerRunsKept = 2 * ProducerBatchesInFlightMax;

    /// <summary>Maximum batches in flight per producer and partition (KIP-98).</summary>
    public const int ProducerBatchesInFlightMax = 5;

    /// <summary>Maximum producers tracked per partition, at 300 to 600 bytes each. The least recently active producer is evicted.</summary>
    public const int ProducersPerPartitionMax = 100_000;

    /// <summary>
    /// Producers retained per partition regardless of idle time. At format level 0, also the number carried over to the next segment.
    /// </summary>
    public const int ProducersKeptSilentMax = 1_024;

    /// <summary>Maximum length of a sequence range. Well below half of the sequence space, so wraparound is unambiguous.</summary>
    public const int ProducerRunEntriesMax = 1 << 28;

    /// <summary>Maximum entries per producer batch.</summary>
    public const int ProducerBatchEntriesMax = 10_000;

    /// <summary>Number of producer ids that a node allocates per metadata commit.</summary>
    public const int ProducerIdBlock = 1_000;

    /// <summary>Maximum size of a partition's producer state snapshot. Fits one peer frame.</summary>
    public const int ProducerStateBytesMax = PeerFrameBytesMax - 1024;

    /// <summary>Chunk size of a producer state snapshot on disk.</summary>
    public const int ProducerPieceBytes = 256 * 1024;

    /// <summary>Read size when rebuilding producer state from the log.</summary>
    public const int ProducerScanReadBytes = 1024 * 1024;

    /// <summary>Maximum bytes buffered in a client producer. Further sends wait.</summary>
    public const int ClientProducerBytesWaitingMax = 32 * 1024 * 1024;

    /// <summary>Maximum broker addresses per client producer.</summary>
    public const int ClientServersMax = 64;

    /// <summary>
    /// Minimum retention of an idle producer's state, subject to <see cref="ProducersPerPartitionMax"/>. Exceeds
    /// <see cref="ProducerDeliveryMax"/>.
    /// </summary>
    public static readonly TimeSpan ProducerIdleMin = TimeSpan.FromMinutes(15);

    /// <summary>Maximum delivery timeout. Must be shorter than the retention of producer state.</summary>
    public static readonly TimeSpan ProducerDeliveryMax = TimeSpan.FromMinutes(10);

    /// <summary>Initial timeout of a producer state request. Grows linearly with each retry.</summary>
    public static readonly TimeSpan ProducerAskPatience = TimeSpan.FromSeconds(1);

    /// <summary>The largest factor by which retries lengthen the timeout of a request for idempotent producer state.</summary>
    public const int ProducerAsksGrowing = 10;

    /// <summary>Timeout of the proposal that marks a segment as having idempotent producers.</summary>
    public static readonly TimeSpan ProducerMarkMax = TimeSpan.FromSeconds(10);

    /// <summary>Backoff between producer state requests.</summary>
    public static readonly TimeSpan ProducerAskPause = TimeSpan.FromMilliseconds(50);
}
