using System.Buffers;
using Walrus.Storage.Batches;
using Walrus.Storage.Format;
using Walrus.Storage.Topics.Replicas;

namespace Walrus.Storage;

/// <summary>
/// Operations on Kafka record batches in memory, such as those that <see cref="PartitionLog.ReadBatches"/> returned on another node.
/// Methods that do not require validated input report malformed bytes in their result and never throw.
/// </summary>
/// <remarks>
/// A batch's checksum excludes its first 21 bytes, which include the base offset and length. The transport must protect those bytes.
/// </remarks>
internal static class RecordBatches
{
    /// <summary>Validates one or more batches with ascending offsets. Does not decompress them.</summary>
    /// <param name="batches">The concatenated batches.</param>
    /// <param name="range">The first offset and the exclusive end offset.</param>
    /// <param name="fault">The validation error, or an empty string.</param>
    public static bool TryMeasure(ReadOnlySpan<byte> batches, out (Offset First, Offset Next) range, out string fault)
    {
        range = default;
        fault = ReplicaCheck.Fault(
            batches,
            new ReplicaRules(MayHaveHoles: true, MayLeaveOut: true, MayBeCompressed: true),
            decompressor: null,
            out _,
            out int position) is { } reason ? $"the batch at byte {position} is invalid: {reason}" : "";
        if (fault.Length > 0)
        {
            return false;
        }

        _ = BatchHeader.TryRead(batches, out BatchHeader header);
        range = (header.BaseOffset, NextOf(batches));
        return true;
    }

    /// <summary>
    /// Reads the first batch's header and advances past that batch, so that callers can find its producer without decoding entries. Returns
    /// false at the end of the input, or if the bytes are not a batch. Does not verify the checksum.
    /// </summary>
    public static bool TryTake(ref ReadOnlySpan<byte> batches, out BatchSummary summary)
    {
        summary = default;
        if (!BatchHeader.TryRead(batches, out BatchHeader header) || header.TotalBytes > batches.Length)
        {
            return false;
        }

        summary = new BatchSummary(header.BaseOffset, header.Count, header.MaxTimestamp, header.Stamp)
        {
            Next = header.NextOffset,
            Kind = header.Kind,
            Marker = header.Kind == BatchKind.Marker ? ControlBatches.ReadMarker(batches[..header.TotalBytes], header) : null,
        };
        batches = batches[header.TotalBytes..];
        return true;
    }

    /// <summary>
    /// Returns the prefix of the validated <paramref name="batches"/> that consists of whole batches ending at or before offset
    /// <paramref name="until"/>. If the first batch extends beyond that offset, returns a new batch with only its entries before
    /// <paramref name="until"/>. The result is empty if there are no such entries.
    /// </summary>
    public static ReadOnlyMemory<byte> Until(ReadOnlyMemory<byte> batches, Offset until)
    {
        int whole = 0;
        while (BatchHeader.TryRead(batches.Span[whole..], out BatchHeader header)
            && header.TotalBytes <= batches.Length - whole
            && header.NextOffset <= until)
        {
            whole += header.TotalBytes;
        }

        return whole > 0 || batches.IsEmpty ? batches[..whole] : Slice(batches.Span, Offset.Zero, until);
    }

    /// <summary>
    /// Returns validated <paramref name="batches"/> unchanged, unless the first batch begins before <paramref name="from"/>. In that case,
    /// returns a new batch with only the first batch's remaining entries. The result is empty if no entries remain.
    /// </summary>
    public static ReadOnlyMemory<byte> From(ReadOnlyMemory<byte> batches, Offset from) =>
        BatchHeader.TryRead(batches.Span, out BatchHeader header) && header.BaseOffset < from
            ? Slice(batches.Span, from, header.NextOffset)
            : batches;

    /// <summary>
    /// Returns the leading validated batches that fit in <paramref name="bytesMax"/>. If <paramref name="hasFirst"/> is true, always
    /// includes the first batch.
    /// </summary>
    public static ReadOnlyMemory<byte> Within(ReadOnlyMemory<byte> batches, int bytesMax, bool hasFirst)
    {
        int whole = 0;
        while (BatchHeader.TryRead(batches.Span[whole..], out BatchHeader header)
            && header.TotalBytes <= batches.Length - whole
            && ((hasFirst && whole == 0) || header.TotalBytes <= bytesMax - whole))
        {
            whole += header.TotalBytes;
        }

        return batches[..whole];
    }

    /// <summary>
    /// If the first validated batch is uncompressed and exceeds <paramref name="bytesMax"/>, returns a new batch with its leading entries
    /// that fit. Otherwise, or if no entry fits, the result is empty.
    /// </summary>
    public static ReadOnlyMemory<byte> SplitOversized(ReadOnlySpan<byte> batches, int bytesMax)
    {
        if (!BatchHeader.TryRead(batches, out BatchHeader header) || header.IsCompressed || header.TotalBytes <= bytesMax)
        {
            return default;
        }

        ReadOnlySpan<byte> rest = batches[BatchHeader.Bytes..header.TotalBytes];
        Offset until = header.BaseOffset;
        while (RawEntry.TryTake(ref rest, out RawEntry entry) && header.TotalBytes - rest.Length <= bytesMax)
        {
            until = header.BaseOffset + (entry.OffsetDelta + 1);
        }

        return until > header.BaseOffset ? BatchSlicer.TrySlice(batches[..header.TotalBytes], header.BaseOffset, until) : default;
    }

    /// <summary>
    /// Writes the accepting leader's epoch into batches; their checksums exclude that field. Consumers use it to detect truncation.
    /// </summary>
    public static void WriteLeaderEpoch(Span<byte> batches, int epoch)
    {
        while (BatchHeader.TryRead(batches, out BatchHeader header) && header.TotalBytes <= batches.Length)
        {
            BatchHeader.WriteLeaderEpoch(batches, epoch);
            batches = batches[header.TotalBytes..];
        }
    }

    /// <summary>
    /// Validates record batches and copies their entries from offset <paramref name="from"/> to <paramref name="until"/> (exclusive). If a
    /// batch is invalid, returns false with the reason in <paramref name="fault"/>.
    /// </summary>
    public static bool TryRead(ReadOnlySpan<byte> batches, Offset from, Offset until, out IReadOnlyList<Entry> entries, out string fault)
    {
        entries = [];
        if (!TryMeasure(batches, out _, out fault))
        {
            return false;
        }

        entries = Entries(Whole(batches, out int count), count, from, until, lender: null);
        return true;
    }

    /// <summary>
    /// Copies the entries in an offset range without verifying checksums. Use only for batches that this process has just verified, such as
    /// those from <see cref="PartitionLog.ReadBatches"/>. An incomplete batch yields nothing.
    /// </summary>
    public static IReadOnlyList<Entry> ReadChecked(ReadOnlySpan<byte> batches, Offset from, Offset until) =>
        Entries(Whole(batches, out int count), count, from, until, lender: null);

    /// <summary>
    /// Decodes the entries in an offset range of already verified batches, without copying their values. The entries are valid as long as
    /// <paramref name="batches"/> is unchanged.
    /// </summary>
    public static IReadOnlyList<Entry> LendChecked(ReadOnlyMemory<byte> batches, Offset from, Offset until) =>
        Entries(Whole(batches.Span, out int count), count, from, until, batches);

    /// <summary>
    /// Decodes the entries from an offset on, until they take about <paramref name="memoryMax"/> bytes. Decodes at least one. A batch of
    /// tiny records or headers takes 30 times its size when it is decoded whole.
    /// </summary>
    /// <param name="batches">Batches that this process has verified.</param>
    /// <param name="from">The first offset.</param>
    /// <param name="memoryMax">The approximate limit. Values count only if they are copied.</param>
    /// <param name="lendsValues">Whether values are slices of <paramref name="batches"/> instead of copies.</param>
    public static IReadOnlyList<Entry> ReadLeading(ReadOnlyMemory<byte> batches, Offset from, long memoryMax, bool lendsValues)
    {
        ReadOnlyMemory<byte>? lender = lendsValues ? batches : default(ReadOnlyMemory<byte>?);
        return Entries(Whole(batches.Span, out int count), count, from, new Offset(long.MaxValue), lender, memoryMax);
    }

    /// <summary>
    /// Decompresses validated batches into a new buffer, and stops once the output has reached <paramref name="bytesMax"/> bytes. Returns
    /// null if a batch cannot be decompressed.
    /// </summary>
    public static ReadOnlyMemory<byte>? TryDecompress(ReadOnlySpan<byte> batches, int bytesMax)
    {
        ArrayBufferWriter<byte> result = new(Math.Max(batches.Length, 1));
        using Codecs codecs = new();
        using RecordBuffer room = new();
        for (; result.WrittenCount < bytesMax && BatchHeader.TryRead(batches, out BatchHeader header); batches =
            batches[header.TotalBytes..])
        {
            if (!header.IsCompressed)
            {
                result.Write(batches[..header.TotalBytes]);
            }
            else if (new BatchDecompressor(codecs).TryDecompressUnchecked(batches[..header.TotalBytes], header, room, out Span<byte> plain)
                == DecompressFault.None)
            {
                BatchHeader.WriteCrc(plain, Crc32C.Compute(plain[BatchHeader.PrefixBytes..]));
                result.Write(plain);
            }
            else
            {
                return null;
            }
        }

        return result.WrittenMemory;
    }

    /// <summary>
    /// Returns the offset after the last batch in <paramref name="batches"/>, or zero if there are no batches. The batches must be valid.
    /// </summary>
    public static Offset NextOf(ReadOnlySpan<byte> batches)
    {
        Offset next = default;
        while (TryTake(ref batches, out BatchSummary summary))
        {
            next = summary.Next;
        }

        return next;
    }

    /// <summary>Returns the first batch's entries in an offset range as an uncompressed batch, or null.</summary>
    private static byte[]? Slice(ReadOnlySpan<byte> batches, Offset from, Offset until)
    {
        if (!BatchHeader.TryRead(batches, out BatchHeader header) || !header.IsCompressed)
        {
            return BatchSlicer.TrySlice(batches, from, until);
        }

        using Codecs codecs = new();
        using RecordBuffer plain = new();
        return new BatchDecompressor(codecs).TryDecompress(batches[..header.TotalBytes], header, plain) == DecompressFault.None
            ? BatchSlicer.TrySlice(plain.Records[RecordFrame.Bytes..], from, until)
            : null;
    }

    /// <summary>Returns the leading complete batches and their entry count.</summary>
    private static ReadOnlySpan<byte> Whole(ReadOnlySpan<byte> batches, out int count)
    {
        count = 0;
        ReadOnlySpan<byte> rest = batches;
        while (TryTake(ref rest, out BatchSummary summary))
        {
            count += summary.Count;
        }

        return batches[..^rest.Length];
    }

    /// <summary>Decodes entries. Values are slices of <paramref name="lender"/> if it is given, and copies otherwise.</summary>
    private static List<Entry> Entries(
        ReadOnlySpan<byte> batches, int countMax, Offset from, Offset until, ReadOnlyMemory<byte>? lender, long memoryMax = long.MaxValue)
    {
        const int EntryBytes = 96;
        const int HeaderBytes = 96;
        long memory = 0;
        List<Entry> read = new((int)Math.Min(countMax, (memoryMax / EntryBytes) + 1));
        ValueBlocks values = new(batches.Length);
        while (!batches.IsEmpty)
        {
            BatchReader batch = new(batches);
            batches = batches[batch.Header.TotalBytes..];
            while (batch.MoveNext())
            {
                if (batch.Current.Offset >= from && batch.Current.Offset < until)
                {
                    Entry entry = lender is { } lent ? batch.Current.ToEntry(lent) : batch.Current.ToEntry(ref values);
                    read.Add(entry);
                    memory += EntryBytes + (HeaderBytes * entry.Headers.Count) + (lender is null ? entry.Value.Length : 0);
                    if (memory >= memoryMax)
                    {
                        return read;
                    }
                }
            }
        }

        return read;
    }
}
