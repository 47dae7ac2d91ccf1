using Walrus.Storage.Format;

namespace Walrus.Storage.Batches;

/// <summary>
/// Takes some of a batch's entries out into a batch of their own. Key, value, headers and time of every entry stay as they are, only its distance
/// to the first offset is written anew.
/// </summary>
internal static class BatchSlicer
{
    /// <summary>
    /// The entries of a plain batch from <paramref name="from"/> to <paramref name="to"/>, exclusive, as a batch; null when it does not parse or
    /// has none of them.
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
            if (!TryTake(ref rest, out Parts entry))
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

            // No longer than it was: the distance only gets smaller.
            writer.VarInt(1L + VarInt.Length(entry.Time) + VarInt.Length(taken.LastOffsetDelta) + entry.Fields.Length);
            writer.Byte(entry.Attributes);
            writer.VarInt(entry.Time);
            writer.VarInt(taken.LastOffsetDelta);
            writer.Bytes(entry.Fields);
        }

        return taken.Count > 0 && !reader.IsMalformed ? Seal(slice[..(BatchHeader.Bytes + writer.Written)], taken, taken.BaseOffset - header.BaseOffset) : null;
    }

    private static byte[] Seal(byte[] sealedSlice, in BatchHeader header, long skipped)
    {
        int sequence = header.BaseSequence < 0 ? header.BaseSequence : (new SequenceNumber(header.BaseSequence) + (int)skipped).Value;
        (header with { BaseSequence = sequence }).Seal(sealedSlice);
        return sealedSlice;
    }

    private static bool TryTake(ref ReadOnlySpan<byte> rest, out Parts entry)
    {
        entry = default;
        if (!VarInt.TryRead(rest, out long length, out int lengthBytes))
        {
            return false;
        }

        // The reader, which goes before, has checked that all of this fits.
        ReadOnlySpan<byte> body = rest.Slice(lengthBytes, (int)length);
        rest = rest[(lengthBytes + (int)length)..];
        if (!VarInt.TryRead(body[1..], out long time, out int timeBytes) || !VarInt.TryRead(body[(1 + timeBytes)..], out _, out int offsetBytes))
        {
            return false;
        }

        entry = new Parts(body[0], time, body[(1 + timeBytes + offsetBytes)..]);
        return true;
    }

    private readonly ref struct Parts(byte attributes, long time, ReadOnlySpan<byte> fields)
    {
        public byte Attributes { get; } = attributes;

        public long Time { get; } = time;

        public ReadOnlySpan<byte> Fields { get; } = fields;
    }
}
