using System.Buffers.Binary;

namespace Walrus.Protocol;

/// <summary>
/// Decides which batches of a partition were committed when its log ended at offset <paramref name="end"/>. A transaction whose marker is
/// at or above that offset counts as aborted. Pass all batches to <see cref="Scan"/>, in order, before calling <see cref="Keeps"/>.
/// </summary>
internal sealed class CutFilter(long end)
{
    /// <summary>The last byte of a marker's key: 0 for abort, 1 for commit. Five one-byte fields precede the four-byte key.</summary>
    private const int MarkerTypeAt = RecordBatchWriter.HeaderBytes + 8;

    /// <summary>By producer ID, the first offset of the transaction that has no marker yet.</summary>
    private readonly Dictionary<long, long> _open = [];

    /// <summary>By producer ID, the first offset and the marker's offset of each aborted transaction, alternating and ascending.</summary>
    private readonly Dictionary<long, List<long>> _aborted = [];

    /// <summary>Takes the next valid batch of a <c>read_uncommitted</c> read.</summary>
    public void Scan(ReadOnlySpan<byte> batch)
    {
        (long offset, long producer, bool isTransactional, bool isControl) = HeaderOf(batch);
        if (!isTransactional || offset >= end)
        {
            return;
        }

        if (!isControl)
        {
            _open.TryAdd(producer, offset);
        }
        else if (_open.Remove(producer, out long first) && batch[MarkerTypeAt] == 0)
        {
            _aborted.TryAdd(producer, []);
            _aborted[producer].AddRange(first, offset);
        }
    }

    /// <summary>True if a batch has records that were committed at the cut.</summary>
    public bool Keeps(ReadOnlySpan<byte> batch)
    {
        (long offset, long producer, bool isTransactional, bool isControl) = HeaderOf(batch);
        return !isControl && offset < end && (!isTransactional || IsCommitted(producer, offset));
    }

    private static (long Offset, long Producer, bool IsTransactional, bool IsControl) HeaderOf(ReadOnlySpan<byte> batch)
    {
        short attributes = BinaryPrimitives.ReadInt16BigEndian(batch[RecordBatchWriter.ChecksumFrom..]);
        return (
            BinaryPrimitives.ReadInt64BigEndian(batch),
            BinaryPrimitives.ReadInt64BigEndian(batch[RecordBatchWriter.ProducerAt..]),
            (attributes & RecordBatchWriter.TransactionalBit) != 0,
            (attributes & RecordBatchWriter.ControlBit) != 0);
    }

    private bool IsCommitted(long producer, long offset)
    {
        if (_open.TryGetValue(producer, out long first) && offset >= first)
        {
            return false;
        }

        // Outside the aborted ranges, an even number of bounds is below the offset.
        return !_aborted.TryGetValue(producer, out List<long>? bounds) || (bounds.BinarySearch(offset) is < 0 and var at && ~at % 2 == 0);
    }
}
