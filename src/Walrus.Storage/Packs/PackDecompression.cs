using Walrus.Storage.Batches;
using Walrus.Storage.Format;

namespace Walrus.Storage.Packs;

/// <summary>Decompresses batches read from a pack or journal file.</summary>
internal static class PackDecompression
{
    /// <summary>
    /// True if any requested batch must be decompressed. If <paramref name="mayBeCompressed"/> is true, the caller accepts compressed
    /// batches, except for Brotli batches and batches that are only partly in the requested offset range.
    /// </summary>
    public static bool IsNeeded(in PackBatches read, Offset from, Offset until, bool mayBeCompressed)
    {
        foreach (ReadOnlySpan<byte> batch in read)
        {
            _ = BatchHeader.TryRead(batch, out BatchHeader header);
            if (header.IsCompressed && header.NextOffset > from
                && (!mayBeCompressed
                    || header.Compression == CompressionCode.Brotli
                    || header.BaseOffset < from
                    || header.NextOffset > until))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// Decompresses batches from offset <paramref name="from"/>, up to <paramref name="bytesMax"/> of output but at least one batch.
    /// </summary>
    /// <exception cref="StoreCorruptException">The first batch cannot be decompressed.</exception>
    public static PlainRecords Decompress(
        BatchDecompressor decompressor, in PackBatches read, in BatchLocation at, Offset from, int bytesMax)
    {
        using RecordBuffer records = new();
        int stored = 0;
        Offset next = from;
        foreach (ReadOnlySpan<byte> batch in read)
        {
            _ = BatchHeader.TryRead(batch, out BatchHeader header);
            if (header.NextOffset > from)
            {
                int before = records.Bytes;
                DecompressFault fault = before > 0 && !Fits(decompressor, batch, header, bytesMax - before)
                    ? DecompressFault.TooLarge
                    : Add(decompressor, batch, header, records);
                if (fault != DecompressFault.None || (before > 0 && records.Bytes > bytesMax))
                {
                    if (before == 0)
                    {
                        throw Fault(fault, at with { Position = at.Position + stored }, header);
                    }

                    // Return the intact part; the next read fails at this batch.
                    records.CutTo(before);
                    break;
                }

                next = header.NextOffset;
            }

            stored += RecordFrame.PaddedBytes(RecordFrame.Bytes + batch.Length);
        }

        int bytes = records.Bytes;
        return new PlainRecords(records.Detach(), bytes, next, stored);
    }

    /// <summary>
    /// Returns the batch in uncompressed form. A compressed batch is decompressed into <paramref name="room"/>, which must be empty. Throws
    /// if the data is corrupt.
    /// </summary>
    public static ReadOnlySpan<byte> Plain(
        BatchDecompressor decompressor, ReadOnlySpan<byte> batch, BatchHeader header, RecordBuffer room, BatchLocation at)
    {
        if (!header.IsCompressed)
        {
            return batch;
        }

        DecompressFault fault = decompressor.TryDecompress(batch, header, room);
        return fault == DecompressFault.None ? room.FirstBatch : throw Fault(fault, at, header);
    }

    private static bool Fits(BatchDecompressor decompressor, ReadOnlySpan<byte> batch, in BatchHeader header, int bytesLeft) =>
        RecordFrame.PaddedBytes(RecordFrame.Bytes + (header.IsCompressed ? decompressor.ClaimedBytes(batch, header) : batch.Length))
        <= bytesLeft;

    private static DecompressFault Add(
        BatchDecompressor decompressor, ReadOnlySpan<byte> batch, in BatchHeader header, RecordBuffer records)
    {
        if (header.IsCompressed)
        {
            return decompressor.TryDecompress(batch, header, records);
        }

        batch.CopyTo(records.Reserve(batch.Length));
        records.Commit(batch.Length);
        return DecompressFault.None;
    }

    private static StoreCorruptException Fault(DecompressFault fault, in BatchLocation at, in BatchHeader header) => new(
        at.Path,
        at.Position,
        $"a compressed batch (codec ID {(int)header.Compression}) cannot be decompressed ({fault})",
        at.Topic,
        header.BaseOffset);
}

/// <summary>The location and topic of a batch, for error messages.</summary>
internal readonly record struct BatchLocation(string Path, long Position, TopicName Topic);

/// <summary>
/// Decompressed records in a pooled buffer that the receiver must return. <paramref name="StoredBytes"/> is the input size consumed.
/// </summary>
internal readonly record struct PlainRecords(byte[] Buffer, int Bytes, Offset Next, int StoredBytes);
