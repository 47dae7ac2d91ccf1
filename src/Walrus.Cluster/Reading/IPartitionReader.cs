using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>Reads committed entries of any partition, from this node's copies where there are any, else from a node that has one.</summary>
public interface IPartitionReader
{
    /// <summary>
    /// Committed entries from <paramref name="from"/> on, in order and all that there are, at least one if there is any, of one segment; about
    /// <paramref name="bytesMax"/> bytes. Offsets that have no entry are left out, the first one too. Reads across the end of a sealed segment by going on in
    /// the next one.
    /// </summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    ValueTask<PartitionRead> ReadAsync(PartitionId partition, Offset from, int bytesMax, CancellationToken cancellationToken);

    /// <summary>As <see cref="ReadAsync"/>, but the values are lent: see <see cref="PartitionRead.Lent"/>.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    ValueTask<PartitionRead> LendAsync(PartitionId partition, Offset from, int bytesMax, CancellationToken cancellationToken);

    /// <summary>As <see cref="ReadAsync"/>, but never beyond <paramref name="segment"/>: at its sealed end the fate is <see cref="ReadFate.AtEnd"/>.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    ValueTask<PartitionRead> ReadSegmentAsync(SegmentId segment, Offset from, int bytesMax, CancellationToken cancellationToken);

    /// <summary>
    /// Completes when there may be something to read at <paramref name="from"/>, an end of the partition included; after <see cref="Limits.SegmentWaitMax"/> in
    /// any case, so that the caller reads and waits again. Does not poll while nodes answer.
    /// </summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    ValueTask WaitAsync(PartitionId partition, Offset from, CancellationToken cancellationToken);
}

/// <summary>How a read ended.</summary>
public enum ReadFate
{
    /// <summary>There are entries.</summary>
    Entries = 0,

    /// <summary>Nothing is committed at that place yet.</summary>
    AtEnd = 1,

    /// <summary>The place is before the partition's first offset; <see cref="PartitionRead.Start"/> is that.</summary>
    OutOfRange = 2,

    /// <summary>The partition or segment is not there (any more).</summary>
    Gone = 3,

    /// <summary>No replica answers, or the copy that was asked cannot be read; <see cref="PartitionRead.Reason"/> says more. May be transient.</summary>
    Unavailable = 4,
}

/// <summary>The end of a read.</summary>
/// <param name="Fate">How it ended.</param>
/// <param name="Entries">The entries; their memory is the caller's, unless it is <see cref="Lent"/>.</param>
/// <param name="Start">The partition's first offset.</param>
/// <param name="Reason">Why it is unavailable, for people.</param>
public readonly record struct PartitionRead(ReadFate Fate, IReadOnlyList<Entry> Entries, Offset Start, string? Reason = null)
{
    /// <summary>Whole record batches in place of entries, when these were asked for. They lie in <see cref="Lent"/>.</summary>
    public ReadOnlyMemory<byte> Batches { get; init; }

    /// <summary>What the entries' values lie in, held by the caller; null when they are the caller's own.</summary>
    public PooledValues? Lent { get; init; }

    /// <summary>
    /// The last segment that the partition had when it was read: entries that <see cref="PartitionMetadata.CutBelow"/> leaves out since were lost, and others
    /// take their offsets.
    /// </summary>
    public SegmentNumber Newest { get; init; }

    /// <summary>False when an entry lies before <paramref name="from"/>, or before the one that precedes it: the reader has not kept its contract.</summary>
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
