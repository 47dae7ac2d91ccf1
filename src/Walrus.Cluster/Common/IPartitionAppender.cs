using System.Buffers;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>Appends to the open segments that this node leads.</summary>
public interface IPartitionAppender
{
    /// <summary>
    /// Appends one entry to the partition's open segment, if this node holds its lease, and waits until it is acknowledged as the topic's
    /// <see cref="AckPolicy"/> says. The place in the order is decided before this returns, and <paramref name="value"/> is not touched afterwards.
    /// Allocates nothing in steady state.
    /// </summary>
    ValueTask<AppendOutcome> AppendAsync(PartitionId partition, in ReadOnlySequence<byte> value);

    /// <summary>
    /// Appends a producer's batch, all of it or nothing, unless it is in the log already: then the answer is that of the first time, once that is acknowledged.
    /// The place in the order is decided before this returns, and the memory of <paramref name="entries"/>, which must be sound, is not touched afterwards.
    /// </summary>
    ValueTask<AppendOutcome> AppendAsync(PartitionId partition, in SequencedEntries entries);

    /// <summary>
    /// Appends a batch as it is. One of a producer is appended unless it is in the log already, as above. Its bytes are not touched after this returns.
    /// </summary>
    ValueTask<AppendOutcome> AppendAsync(PartitionId partition, in BatchAppend append);
}

/// <summary>A batch on its way into a partition.</summary>
/// <param name="Batch">What is appended.</param>
/// <param name="Acks">When its sender wants to be answered; at the latest when the topic's own <see cref="AckPolicy"/> says so.</param>
public readonly record struct BatchAppend(ReadyBatch Batch, AckPolicy Acks)
{
    /// <summary>
    /// True for senders that bear no refusal of a producer which the partition does not know: Kafka's clients. It may begin with any number, because the broker
    /// may have forgotten it, and a retry of what was stored before that is then stored again.
    /// </summary>
    public bool TakesUnknownProducers { get; init; }

    /// <summary>True for a Kafka client of this node. Such clients follow leader changes by themselves. Not sent to peers.</summary>
    internal bool IsFromKafka { get; init; }
}

/// <summary>What became of an append.</summary>
public enum AppendFate
{
    /// <summary>It is acknowledged at <see cref="AppendOutcome.Offset"/>.</summary>
    Acknowledged = 0,

    /// <summary>Nothing was appended: this node holds no lease for the partition. Ask the one that does.</summary>
    NotLeader = 1,

    /// <summary>Nothing was appended: the segment is being rolled over. Wait for the next one, which another node may lead.</summary>
    RollingOver = 2,

    /// <summary>
    /// It may be in the log, now or later, or never: the segment was sealed by a coordinator while it waited, too few followers answered, or the leader's store
    /// failed under it, which <see cref="AppendOutcome.Failure"/> tells. Retry only if a duplicate is acceptable.
    /// </summary>
    Unknown = 3,

    /// <summary>Nothing was appended: too much waits for the followers, or too few of them answer or have room. Try again later.</summary>
    Busy = 4,

    /// <summary>Nothing was appended: the store did not take it; <see cref="AppendOutcome.Failure"/> says why.</summary>
    Failed = 5,

    /// <summary>Nothing was appended: the leader does not know yet what the producers of earlier segments have done. Try again soon.</summary>
    Unprepared = 6,

    /// <summary>Nothing was appended: the producer's numbers do not go on here; <see cref="AppendOutcome.Number"/> comes next.</summary>
    OutOfOrder = 7,

    /// <summary>Nothing was appended: the producer's id is used in a newer epoch, <see cref="AppendOutcome.Number"/>.</summary>
    Fenced = 8,

    /// <summary>Nothing was appended: the partition remembers as many producers as it can. Only leaders of the build of level 0 answer so.</summary>
    TooManyProducers = 9,

    /// <summary>
    /// Nothing was appended now: the partition does not know the producer, whose first batch this is not. It may have been appended before, and forgotten.
    /// </summary>
    UnknownProducer = 10,
}

/// <summary>The end of an append.</summary>
/// <param name="Fate">How it ended.</param>
/// <param name="Offset">The entry's offset, when acknowledged; under <see cref="AckPolicy.None"/> the append does not wait for it, and it is 0.</param>
/// <param name="Failure">What the store failed with, when that is the cause.</param>
public readonly record struct AppendOutcome(AppendFate Fate, Offset Offset = default, StorageException? Failure = null)
{
    /// <summary>The sequence number or the epoch that belongs to the fate; 0 for all others.</summary>
    public int Number { get; init; }
}
