using Walrus.Storage.Batches;
using Walrus.Storage.Format;

namespace Walrus.Storage.Packs;

/// <summary>Makes plain records of what was read from a pack or a journal file.</summary>
internal static class PackDecompression
{
    /// <summary>
    /// Whether a batch is compressed that reaches beyond <paramref name="from"/>; with <paramref name="mayBeCompressed"/> only one that is ours, or is given in
    /// part because it reaches beyond the bounds.
    /// </summary>
    public static bool IsNeeded(in PackBatches read, Offset from, Offset until, bool mayBeCompressed)
    {
        foreach (ReadOnlySpan<byte> batch in read)
        {
            _ = BatchHeader.TryRead(batch, out BatchHeader header);
            if (header.IsCompressed && header.NextOffset > from
                && (!mayBeCompressed || header.Compression == CompressionCode.Brotli || header.BaseOffset < from || header.NextOffset > until))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// The plain records of the batches that reach beyond <paramref name="from"/>, of which there is one at least: whole ones up to
    /// <paramref name="bytesMax"/> bytes as plain records, at least one. Batches behind the budget are left for the next read.
    /// </summary>
    /// <param name="decompressor">Of the engine.</param>
    /// <param name="read">Checked batches.</param>
    /// <param name="at">Where they lie.</param>
    /// <param name="from">The offset that the reader wants.</param>
    /// <param name="bytesMax">The reader's budget.</param>
    /// <exception cref="StoreCorruptException">The first of them does not inflate to what it says.</exception>
    public static PlainRecords Decompress(BatchDecompressor decompressor, in PackBatches read, in PackedPlace at, Offset from, int bytesMax)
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
                DecompressFault fault = before > 0 && !Fits(decompressor, batch, header, bytesMax - before) ? DecompressFault.TooLarge : Add(decompressor, batch, header, records);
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

    /// <summary>An intact batch as a plain one: itself, or what it inflates to in <paramref name="room"/>, which is empty.</summary>
    /// <exception cref="StoreCorruptException">It does not inflate to what it says.</exception>
    public static ReadOnlySpan<byte> Plain(BatchDecompressor decompressor, ReadOnlySpan<byte> batch, BatchHeader header, RecordBuffer room, PackedPlace at)
    {
        if (!header.IsCompressed)
        {
            return batch;
        }

        DecompressFault fault = decompressor.TryDecompress(batch, header, room);
        return fault == DecompressFault.None ? room.FirstBatch : throw Fault(fault, at, header);
    }

    private static bool Fits(BatchDecompressor decompressor, ReadOnlySpan<byte> batch, in BatchHeader header, int bytesLeft) =>
        RecordFrame.PaddedBytes(RecordFrame.Bytes + (header.IsCompressed ? decompressor.ClaimedBytes(batch, header) : batch.Length)) <= bytesLeft;

    private static DecompressFault Add(BatchDecompressor decompressor, ReadOnlySpan<byte> batch, in BatchHeader header, RecordBuffer records)
    {
        if (header.IsCompressed)
        {
            return decompressor.TryDecompress(batch, header, records);
        }

        batch.CopyTo(records.Reserve(batch.Length));
        records.Commit(batch.Length);
        return DecompressFault.None;
    }

    private static StoreCorruptException Fault(DecompressFault fault, in PackedPlace at, in BatchHeader header) => new(
        at.Path, at.Position, $"a compressed batch (code {(int)header.Compression}) cannot be decompressed ({fault})", at.Topic, header.BaseOffset);
}

/// <summary>Where batches that were read from a pack begin, and whose they are.</summary>
internal readonly record struct PackedPlace(string Path, long Position, TopicName Topic);

/// <summary>Plain records in a buffer of the shared pool, which the receiver returns.</summary>
/// <param name="Buffer">The records stand at its start.</param>
/// <param name="Bytes">How many bytes of it they are.</param>
/// <param name="Next">The offset after the last entry.</param>
/// <param name="StoredBytes">How many bytes of the stored records were used up. In a kept journal file these need not lie side by side.</param>
internal readonly record struct PlainRecords(byte[] Buffer, int Bytes, Offset Next, int StoredBytes);
