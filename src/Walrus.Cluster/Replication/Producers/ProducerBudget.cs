namespace Walrus.Cluster.Replication.Producers;

/// <summary>
/// Limits the producer state of all partitions on a node. A periodic count measures the state, and new producers are added to that count
/// until the next one. Thread-safe.
/// </summary>
internal sealed class ProducerBudget(StateBudget budget)
{
    /// <summary>The heap use of a new producer in one <see cref="ProducerTable"/>.</summary>
    private const int EntryBytes = 400;

    /// <summary>A leader has a producer in its own table, and in the index of its replica.</summary>
    private const int LeaderBytes = 2 * EntryBytes;

    /// <summary>Every partition may have this many producers, so that a full node still accepts a restore.</summary>
    private const int GuaranteedProducers = 4;

    /// <summary>A tenth of a partition's producers is reserved for those that are not in their ID's first transaction.</summary>
    private const int FirstTransactionProducersMax = ProducerTable.ProducersPerPartitionMax / 10 * 9;

    private long _bytes;

    public long Bytes => Interlocked.Read(ref _bytes);

    /// <summary>The longest timeout that a transactional producer may request.</summary>
    public TimeSpan TransactionTimeoutMax { get; init; } = ProducerLimits.TransactionTimeoutMax;

    /// <summary>
    /// A partition keeps no expired producers once half of the budget is in use. It does not know a producer's transaction timeout, so it
    /// keeps a finished producer for the longest one, up to the default. Longer would cost memory without a benefit, because the
    /// coordinator verifies each transaction of an unknown producer.
    /// </summary>
    public ProducerRetention Retention => new(
        budget.IsHalfFull(Bytes) ? 0 : ProducerTable.ProducersKeptSilentMax,
        new TimeSpan(Math.Clamp(TransactionTimeoutMax.Ticks, ProducerLimits.IdleMin.Ticks, ProducerLimits.TransactionTimeoutMax.Ticks)));

    /// <summary>
    /// Adds a producer to a partition that has <paramref name="producers"/>, and also <paramref name="finished"/> compact ones. Returns
    /// false if there is no room. Finished producers pile up where each transaction has a new transactional ID. They therefore count only
    /// against a producer in its ID's first transaction, and all others can still use the reserve.
    /// </summary>
    public bool TryAdd(int producers, int finished = 0, bool isFirstTransaction = false)
    {
        int max = isFirstTransaction ? FirstTransactionProducersMax : ProducerTable.ProducersPerPartitionMax;
        if (producers + finished >= max)
        {
            budget.Reject((producers + finished + 1L) * LeaderBytes, (long)max * LeaderBytes);
            return false;
        }

        int ownFinished = isFirstTransaction ? finished : 0;
        long ownerBytes = ((producers + 1L) * LeaderBytes) + (2L * ownFinished * FinishedProducer.Bytes);
        if (producers + ownFinished >= GuaranteedProducers && !budget.Admits(Bytes, LeaderBytes, ownerBytes))
        {
            return false;
        }

        Interlocked.Add(ref _bytes, LeaderBytes);
        return true;
    }

    public void SetBytes(long bytes) => Interlocked.Exchange(ref _bytes, bytes);
}
