using Walrus.Storage.Format;

namespace Walrus.Storage.Batches;

/// <summary>Copies an offset range of a batch into a new batch, rewriting the offset deltas.</summary>
internal static class BatchSlicer
{
    /// <summary>
    /// Returns a new batch with the entries of an uncompressed batch from offset <paramref name="from"/> to <paramref name="to"/>
    /// (exclusive). Returns null if that range has no entries or the batch is malformed.
    /// </summary>
    public static byte[]? TrySlice(ReadOnlySpan<byte> batch, Offset from, Offset to)
    {
        BatchReader reader = new(batch);
        if (reader.IsMalformed)
        {
            return null;
        }

        BatchHeader header = reader.Header;
        byte[] slice = new byte[batch.Length];
        SpanWriter writer = new(slice.AsSpan(BatchHeader.Bytes));
        ReadOnlySpan<byte> rest = batch[BatchHeader.Bytes..];
        BatchHeader taken = header with { Count = 0, MaxTimestamp = new EntryTimestamp(long.MinValue) };
        while (reader.MoveNext() && reader.Current.Offset < to)
        {
            if (!RawEntry.TryTake(ref rest, out RawEntry entry))
            {
                return null;
            }

            Offset at = reader.Current.Offset;
            if (at < from)
            {
                continue;
            }

            Offset first = taken.Count == 0 ? at : taken.BaseOffset;
            taken = taken with
            {
                BaseOffset = first,
                LastOffsetDelta = (int)(at - first),
                Count = taken.Count + 1,
                MaxTimestamp = reader.Current.Timestamp > taken.MaxTimestamp ? reader.Current.Timestamp : taken.MaxTimestamp,
            };

            // The entry always fits into the buffer, because its offset delta can only shrink.
            _ = entry.TryWrite(ref writer, timeShift: 0, header.BaseOffset - first);
        }

        return taken.Count > 0 && !reader.IsMalformed
            ? Seal(slice[..(BatchHeader.Bytes + writer.Written)], taken, taken.BaseOffset - header.BaseOffset)
            : null;
    }

    private static byte[] Seal(byte[] sealedSlice, in BatchHeader header, long skipped)
    {
        int sequence = header.BaseSequence < 0 ? header.BaseSequence : (new SequenceNumber(header.BaseSequence) + (int)skipped).Value;
        (header with { BaseSequence = sequence }).Seal(sealedSlice);
        return sealedSlice;
    }
}
