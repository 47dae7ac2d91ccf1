namespace Walrus;

/// <content>Limits for idempotent producers.</content>
public static partial class Limits
{
    /// <summary>
    /// The default of the longest timeout that a transactional producer may request, which is Kafka's <c>transaction.max.timeout.ms</c>.
    /// Flink requests an hour.
    /// </summary>
    public static readonly TimeSpan TransactionTimeoutMax = TimeSpan.FromHours(1);

    /// <summary>
    /// Idle time after which an open transaction is aborted if no coordinator knows it. A transaction that its coordinator knows stays open
    /// until its own timeout.
    /// </summary>
    public static readonly TimeSpan TransactionAbandonedAfter = TimeSpan.FromMinutes(16);

    /// <summary>
    /// How many ranges of sequence numbers are remembered per producer and partition, to detect duplicates. Twice the limit on batches in
    /// flight, because a failover may truncate as many batches as were in flight.
    /// </summary>
    public const int ProducerRunsKept = 2 * ProducerBatchesInFlightMax;

    /// <summary>Maximum batches in flight per producer and partition (KIP-98).</summary>
    public const int ProducerBatchesInFlightMax = 5;

    /// <summary>Maximum producers tracked per partition, at 300 to 600 bytes each. Further producers are rejected.</summary>
    public const int ProducersPerPartitionMax = 100_000;

    /// <summary>
    /// How many producers a partition remembers however long they have been idle. At format level 0, a new segment also inherits the state
    /// of only this many producers.
    /// </summary>
    public const int ProducersKeptSilentMax = 1_024;

    /// <summary>
    /// Maximum length of one remembered range of a producer's sequence numbers. Far below half of the 2^31 possible numbers, so that
    /// comparisons stay unambiguous when the numbers wrap around.
    /// </summary>
    public const int ProducerRunEntriesMax = 1 << 28;

    /// <summary>Maximum entries per producer batch.</summary>
    public const int ProducerBatchEntriesMax = 10_000;

    /// <summary>Number of producer IDs that a node reserves with one cluster metadata change.</summary>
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
    /// How long an idle producer's state is kept at least, unless the partition reaches <see cref="ProducersPerPartitionMax"/>. Longer than
    /// <see cref="ProducerDeliveryMax"/>, so that every retry can be deduplicated.
    /// </summary>
    public static readonly TimeSpan ProducerIdleMin = TimeSpan.FromMinutes(15);

    /// <summary>Maximum delivery timeout. Must be shorter than the retention of producer state.</summary>
    public static readonly TimeSpan ProducerDeliveryMax = TimeSpan.FromMinutes(10);

    /// <summary>
    /// Initial timeout of a new segment leader's request to other nodes for idempotent producer state. Grows linearly with each retry.
    /// </summary>
    public static readonly TimeSpan ProducerAskPatience = TimeSpan.FromSeconds(1);

    /// <summary>The largest factor by which retries lengthen the timeout of a request for idempotent producer state.</summary>
    public const int ProducerAsksGrowing = 10;

    /// <summary>Timeout of the Raft proposal that marks a segment as accepting writes from idempotent producers.</summary>
    public static readonly TimeSpan ProducerMarkMax = TimeSpan.FromSeconds(10);

    /// <summary>Backoff between a new segment leader's attempts to recover idempotent producer state.</summary>
    public static readonly TimeSpan ProducerAskPause = TimeSpan.FromMilliseconds(50);
}
