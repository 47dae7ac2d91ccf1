namespace Walrus;

/// <summary>Limits of idempotent and transactional producers, which clients and brokers share.</summary>
internal static class ProducerLimits
{
    /// <summary>Maximum batches in flight per producer and partition (KIP-98).</summary>
    public const int BatchesInFlightMax = 5;

    /// <summary>Maximum entries per producer batch.</summary>
    public const int ProducerBatchEntriesMax = 10_000;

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
    /// How long an idle producer's state is kept at least, unless the partition reaches <c>ProducerTable.ProducersPerPartitionMax</c>.
    /// Longer than <c>WalrusProducerOptions.DeliveryMax</c>, so that every retry can be deduplicated.
    /// </summary>
    public static readonly TimeSpan IdleMin = TimeSpan.FromMinutes(15);
}
