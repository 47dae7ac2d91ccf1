using System.Buffers;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>Appends to the open segments that this node leads.</summary>
public interface IPartitionAppender
{
    /// <summary>
    /// Appends one record if this node leads the partition, and waits as the topic's <see cref="AckPolicy"/> requires. The record's order
    /// is fixed, and <paramref name="value"/> is copied, before this method returns. Does not allocate in steady state.
    /// </summary>
    ValueTask<AppendOutcome> AppendAsync(PartitionId partition, in ReadOnlySequence<byte> value);

    /// <summary>
    /// Appends an idempotent producer's batch atomically. The batch must be valid. A duplicate waits for the original's acknowledgement and
    /// gets the same result. The batch's order is fixed, and its values are copied, before this method returns.
    /// </summary>
    ValueTask<AppendOutcome> AppendAsync(PartitionId partition, in SequencedEntries entries);

    /// <summary>
    /// Appends an encoded batch unchanged, deduplicating it if it has a producer ID. The bytes are copied before the task is returned.
    /// </summary>
    ValueTask<AppendOutcome> AppendAsync(PartitionId partition, in BatchAppend append);

    /// <summary>
    /// Returns a task that completes when the partition's local leader has finished initializing, so that an append rejected as
    /// <see cref="AppendStatus.Unprepared"/> can be retried. Call before the append. If no local leader is initializing, the task is
    /// already complete.
    /// </summary>
    Task WhenInitialized(PartitionId partition) => Task.CompletedTask;
}

/// <summary>
/// An encoded batch to append. <paramref name="Acks"/> can weaken the topic's <see cref="AckPolicy"/>, but not strengthen it.
/// Transactional batches, markers and batches with an expected log end always wait for a quorum.
/// </summary>
public readonly record struct BatchAppend(ReadyBatch Batch, AckPolicy Acks)
{
    /// <summary>
    /// True to accept any first sequence number from an unknown producer, as Kafka clients require. The cost is that a retry can be stored
    /// twice if the producer's state has expired.
    /// </summary>
    public bool TakesUnknownProducers { get; init; }

    /// <summary>
    /// The number of the batch's transaction, if the transaction coordinator has confirmed that it includes this partition; otherwise 0.
    /// Only the first batch of a transaction needs this number.
    /// </summary>
    public long Transaction { get; init; }

    /// <summary>True if the batch comes from a Kafka client. Such clients find a new leader by themselves.</summary>
    internal bool IsFromKafka { get; init; }

    /// <summary>
    /// True if the batch should wait briefly on the leader if the producer's previous batch is missing. The flag is not forwarded, but
    /// <see cref="TakesUnknownProducers"/> implies it.
    /// </summary>
    internal bool WaitsForPredecessor { get; init; }

    /// <summary>
    /// True to get a sequence error at once. The leader has then not confirmed its leadership, so the error must not reach the producer.
    /// </summary>
    internal bool IsTentative { get; init; }

    /// <summary>True if the batch has an expected log end, and must be rejected unless the topic is still a mirror.</summary>
    internal bool IsMirrored { get; init; }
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

    /// <summary>Rejected: the producer is new, and the partition or the node has no room for its state.</summary>
    TooManyProducers = 9,

    /// <summary>
    /// Rejected: the producer is unknown and this is not its first batch. The batch may have been stored before the producer's state
    /// expired.
    /// </summary>
    UnknownProducer = 10,

    /// <summary>
    /// Rejected: the batch would start a transaction that its coordinator has not confirmed. Get the confirmation, then retry with
    /// <see cref="BatchAppend.Transaction"/> set.
    /// </summary>
    Unverified = 11,

    /// <summary>Rejected: the batch's transaction has ended.</summary>
    TransactionEnded = 12,

    /// <summary>Rejected: the log does not end at the expected offset, or a mirror's topic has been promoted.</summary>
    ConditionFailed = 13,
}

/// <summary>
/// The result of an append. <paramref name="Offset"/> is set on success, except under <see cref="AckPolicy.None"/>.
/// <paramref name="Failure"/> is the storage error, if any.
/// </summary>
public readonly record struct AppendOutcome(AppendStatus Status, Offset Offset = default, StorageException? Failure = null)
{
    /// <summary>The expected sequence number for OutOfOrder, or the current epoch for Fenced; otherwise 0.</summary>
    public int Number { get; init; }
}
