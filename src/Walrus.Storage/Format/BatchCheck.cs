using System.Buffers.Binary;

namespace Walrus.Storage.Format;

internal enum BatchFault
{
    None,

    /// <summary>The input is shorter than the header or the declared length.</summary>
    Truncated,

    /// <summary>Not record batch version 2.</summary>
    BadMagic,

    /// <summary>
    /// The declared length is smaller than a batch header, exceeds <see cref="BatchLimits.BytesMax"/>, or is smaller than the input.
    /// </summary>
    BadLength,

    /// <summary>Kafka's checksum does not match.</summary>
    BadCrc,

    /// <summary>The header's entry count exceeds its offset range, or the count, an offset or the length is out of range.</summary>
    BadCount,

    /// <summary>The entries do not parse, or do not fill the batch exactly.</summary>
    BadEntries,

    /// <summary>The batch must be decompressed before its entries can be checked.</summary>
    Compressed,
}

/// <summary>
/// Validates Kafka record batches without throwing. The batch CRC excludes the batch's first 21 bytes. The CRC in the enclosing
/// <see cref="RecordFrame"/> covers those.
/// </summary>
internal static class BatchCheck
{
    /// <summary>
    /// Checks header and checksum of <paramref name="batch"/>, which must be exactly one batch. Does not parse the entries.
    /// </summary>
    public static BatchFault Verify(ReadOnlySpan<byte> batch) => VerifyHeader(batch, out _);

    /// <summary>Like <see cref="Verify"/>, and also returns the header.</summary>
    public static BatchFault VerifyHeader(ReadOnlySpan<byte> batch, out BatchHeader header)
    {
        header = default;
        if (batch.Length < BatchHeader.Bytes)
        {
            return BatchFault.Truncated;
        }

        long total = BinaryPrimitives.ReadInt32BigEndian(batch[8..]) + (long)BatchHeader.UncountedBytes;
        return total switch
        {
            _ when batch[16] != BatchHeader.Magic => BatchFault.BadMagic,
            < BatchHeader.Bytes or > BatchLimits.BytesMax => BatchFault.BadLength,
            _ when total != batch.Length => total > batch.Length ? BatchFault.Truncated : BatchFault.BadLength,
            _ when Crc32C.Compute(batch[BatchHeader.PrefixBytes..]) != BinaryPrimitives.ReadUInt32BigEndian(batch[17..]) =>
                BatchFault.BadCrc,
            _ => BatchHeader.TryRead(batch, out header) && IsCountPossible(header) ? BatchFault.None : BatchFault.BadCount,
        };
    }

    /// <summary>Like <see cref="Verify"/>, and also parses every entry.</summary>
    public static BatchFault VerifyEntries(ReadOnlySpan<byte> batch)
    {
        BatchFault fault = Verify(batch);
        if (fault != BatchFault.None)
        {
            return fault;
        }

        BatchReader reader = new(batch);
        if (reader.Header.IsCompressed)
        {
            return BatchFault.Compressed;
        }

        while (reader.MoveNext())
        {
        }

        return reader.IsMalformed ? BatchFault.BadEntries : BatchFault.None;
    }

    private static bool IsCountPossible(in BatchHeader header) =>
        header.Count is > 0 and <= BatchLimits.EntriesMax
        && header.LastOffsetDelta >= header.Count - 1
        && header.LastOffsetDelta < int.MaxValue;
}
