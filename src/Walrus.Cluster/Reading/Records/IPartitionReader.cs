using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>Reads committed records of any partition, preferring a local replica.</summary>
public interface IPartitionReader
{
    /// <summary>
    /// Reads about <paramref name="bytesMax"/> bytes of committed records from the segment that contains <paramref name="from"/>. Returns
    /// at least one record if any exists, and skips offset gaps.
    /// </summary>
    ValueTask<PartitionRead> ReadAsync(PartitionId partition, Offset from, int bytesMax, CancellationToken cancellationToken);

    /// <summary>
    /// Like <see cref="ReadAsync"/>, but the values stay in a pooled buffer (<see cref="PartitionRead.Buffer"/>), and the
    /// <see cref="HiddenRecords"/> are included. <see cref="QueueReads"/> removes those of other queues.
    /// </summary>
    ValueTask<PartitionRead> LendAsync(PartitionId partition, Offset from, int bytesMax, CancellationToken cancellationToken);

    /// <summary>
    /// Like <see cref="ReadAsync"/>, but returns <see cref="PartitionReadStatus.AtEnd"/> at the end of <paramref name="segment"/>.
    /// </summary>
    ValueTask<PartitionRead> ReadSegmentAsync(SegmentId segment, Offset from, int bytesMax, CancellationToken cancellationToken);

    /// <summary>Creates an empty watch, with which a reader waits for new records. The caller disposes it.</summary>
    IPartitionWatch Watch();
}

/// <summary>The status of a partition read.</summary>
public enum PartitionReadStatus
{
    /// <summary>Records were returned.</summary>
    Entries = 0,

    /// <summary>No record is committed at this offset yet.</summary>
    AtEnd = 1,

    /// <summary>The offset is below the log start offset, <see cref="PartitionRead.Start"/>.</summary>
    OutOfRange = 2,

    /// <summary>The partition or segment does not exist.</summary>
    Gone = 3,

    /// <summary>No replica is reachable and readable; see <see cref="PartitionRead.Reason"/>. May be transient.</summary>
    Unavailable = 4,
}

/// <summary>An aborted transaction, with the offset of its first batch in one read.</summary>
internal readonly record struct AbortedTransaction(ProducerId Producer, Offset First);

/// <summary>The result of a partition read.</summary>
/// <param name="Status">The status.</param>
/// <param name="Entries">The records. Their values are pooled if <see cref="Buffer"/> is set.</param>
/// <param name="Start">The log start offset.</param>
/// <param name="Reason">The error message, if unavailable.</param>
public readonly record struct PartitionRead(PartitionReadStatus Status, IReadOnlyList<Entry> Entries, Offset Start, string? Reason = null)
{
    /// <summary>The raw record batches, for a batch read. They are stored in <see cref="Buffer"/>.</summary>
    public ReadOnlyMemory<byte> Batches { get; init; }

    /// <summary>The pooled buffer of the data, which the caller must release. Null if the data is not pooled.</summary>
    public PooledValues? Buffer { get; init; }

    /// <summary>
    /// The partition's last segment at the time of the read. Pass it to <see cref="PartitionMetadata.FindTruncation"/> to detect a later
    /// truncation.
    /// </summary>
    public SegmentNumber Newest { get; init; }

    /// <summary>True if the batches come from a segment that log compaction wrote. Such a segment has no transactions.</summary>
    internal bool IsCompacted { get; init; }

    /// <summary>
    /// The aborted transactions in <see cref="Batches"/>, in offset order. Null if there are no transactional batches or markers.
    /// </summary>
    internal IReadOnlyList<AbortedTransaction>? Aborted { get; init; }

    /// <summary>If the read stopped at a record of an open transaction, that record's offset; otherwise null.</summary>
    internal Offset? Undecided { get; init; }

    /// <summary>
    /// For <see cref="PartitionReadStatus.AtEnd"/>: the end (exclusive) of the transaction markers and aborted records that the read
    /// skipped. If nothing was skipped, the value can be lower than the requested offset.
    /// </summary>
    internal Offset Next { get; init; }

    /// <summary>True if the offsets start at or after <paramref name="from"/> and strictly increase.</summary>
    internal bool IsInOrderFrom(Offset from)
    {
        foreach (Entry entry in Entries)
        {
            if (entry.Offset < from)
            {
                return false;
            }

            from = entry.Offset.Next;
        }

        return true;
    }
}
