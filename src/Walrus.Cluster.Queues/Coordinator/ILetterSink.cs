using System.Collections.Immutable;

namespace Walrus.Cluster.Queues;

/// <summary>
/// Writes the records that a group has given up elsewhere: a queue's to its dead-letter topic, and the letters of a
/// <see cref="LetterGroups">letter group</see> back to their queue.
/// </summary>
internal interface ILetterSink
{
    /// <summary>Returns null if the cluster cannot assign one now.</summary>
    ValueTask<ProducerId?> AllocateProducerAsync();

    /// <summary>
    /// Reads the first of the records that fit in one batch. If they have a stamp, it takes all. Returns null if the read fails.
    /// </summary>
    Task<LetterBatch?> PrepareAsync(QueueKey group, PartitionNumber partition, ImmutableArray<FailedDelivery> records);
}

/// <summary>What to do with some of the records that a group has given up.</summary>
internal closed record LetterBatch(ImmutableArray<Offset> Offsets);

/// <summary><paramref name="AppendAsync"/> returns true once the batch is stored. It is idempotent if it gets a stamp.</summary>
internal sealed record LettersToWrite(ImmutableArray<Offset> Offsets, Func<LetterStamp?, Task<bool>> AppendAsync) : LetterBatch(Offsets);

/// <summary>The group's configs ask for no dead letters.</summary>
internal sealed record LettersToDrop(ImmutableArray<Offset> Offsets) : LetterBatch(Offsets);

/// <summary>The letters can no longer return to their queue, and are open again.</summary>
internal sealed record LettersToReopen(ImmutableArray<Offset> Offsets) : LetterBatch(Offsets);
