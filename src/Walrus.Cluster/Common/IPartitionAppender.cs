using System.Buffers;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>Appends to the open segments that this node leads.</summary>
public interface IPartitionAppender
{
    /// <summary>
    /// Appends one record if this node leads the partition, and waits as the topic's <see cref="AckPolicy"/> requires. The record is
    /// ordered and <paramref name="value"/> is copied before the task is returned. Does not allocate in steady state.
    /// </summary>
    ValueTask<AppendOutcome> AppendAsync(PartitionId partition, in ReadOnlySequence<byte> value);

    /// <summary>
    /// Appends an idempotent producer's batch atomically. A duplicate gets the original's result, once that is acknowledged. The batch must
    /// be valid; it is ordered and copied before the task is returned.
    /// </summary>
    ValueTask<AppendOutcome> AppendAsync(PartitionId partition, in SequencedEntries entries);

    /// <summary>
    /// Appends an encoded batch unchanged, deduplicating it if it has a producer ID. The bytes are copied before the task is returned.
    /// </summary>
    ValueTask<AppendOutcome> AppendAsync(PartitionId partition, in BatchAppend append);

    /// <summary>
    /// Returns a task that completes when an append that is rejected as <see cref="AppendStatus.Unprepared"/> is worth retrying. Call
    /// before the append. The task is already complete if the partition has no local leader that is initializing.
    /// </summary>
    Task WhenInitialized(PartitionId partition) => Task.CompletedTask;
}

/// <summary>
/// An encoded batch to append. <paramref name="Acks"/> can weaken the topic's <see cref="AckPolicy"/>, but not strengthen it.
/// Transactional batches and markers always wait for a quorum.
/// </summary>
public readonly record struct BatchAppend(ReadyBatch Batch, AckPolicy Acks)
{
    /// <summary>
    /// Accepts any first sequence number from an unknown producer, as Kafka clients require. If the producer's state has expired, a retry
    /// can then be stored twice.
    /// </summary>
    public bool TakesUnknownProducers { get; init; }

    /// <summary>
    /// For a transactional batch: the number of the transaction that the coordinator has confirmed for this partition, or 0. Only a
    /// transaction's first batch needs it.
    /// </summary>
    public long Transaction { get; init; }

    /// <summary>True for a Kafka client of this node. Such clients follow leader changes by themselves. Not sent to peers.</summary>
    internal bool IsFromKafka { get; init; }
}

/// <summary>The status of an append.</summary>
public enum AppendStatus
{
    /// <summary>The append is acknowledged at <see cref="AppendOutcome.Offset"/>.</summary>
    Acknowledged = 0,

    /// <summary>Rejected: this node does not lead the partition.</summary>
    NotLeader = 1,

    /// <summary>Rejected: the segment is rolling over. Retry on the next segment's leader.</summary>
    RollingOver = 2,

    /// <summary>
    /// The records may or may not be committed: the segment was sealed, too few followers responded, or the leader's storage failed
    /// (<see cref="AppendOutcome.Failure"/>). A retry can create duplicates.
    /// </summary>
    Unknown = 3,

    /// <summary>Rejected: the replication backlog is full, or too few followers are reachable and have disk space. Retry later.</summary>
    Busy = 4,

    /// <summary>Rejected by the storage engine; see <see cref="AppendOutcome.Failure"/>.</summary>
    Failed = 5,

    /// <summary>Rejected: the leader is still loading producer state from earlier segments. Retry shortly.</summary>
    Unprepared = 6,

    /// <summary>
    /// Rejected: the sequence number is out of order. <see cref="AppendOutcome.Number"/> is the expected sequence number.
    /// </summary>
    OutOfOrder = 7,

    /// <summary>Rejected: the producer is fenced. <see cref="AppendOutcome.Number"/> is the newer epoch.</summary>
    Fenced = 8,

    /// <summary>Rejected: the partition's producer table is full. Only builds of format level 0 return this.</summary>
    TooManyProducers = 9,

    /// <summary>
    /// Rejected: the producer is unknown and this is not its first batch. The batch may have been stored before the producer's state
    /// expired.
    /// </summary>
    UnknownProducer = 10,

    /// <summary>Rejected: the batch would start a transaction. Repeat it with <see cref="BatchAppend.Transaction"/>.</summary>
    Unverified = 11,

    /// <summary>Rejected: the batch's transaction has ended.</summary>
    TransactionEnded = 12,
}

/// <summary>
/// The result of an append. <paramref name="Offset"/> is set on success, except under <see cref="AckPolicy.None"/>.
/// <paramref name="Failure"/> is the storage error, if any.
/// </summary>
public readonly record struct AppendOutcome(AppendStatus Fate, Offset Offset = default, StorageException? Failure = null)
{
    /// <summary>The expected sequence number for OutOfOrder, or the current epoch for Fenced; otherwise 0.</summary>
    public int Number { get; init; }
}
