using System.Buffers.Binary;

namespace Walrus;

/// <summary>The header of a record batch (docs/formats/record-batch.md), as far as a portable segment looks at it.</summary>
/// <param name="Bytes">Of the whole batch.</param>
/// <param name="Base">The first entry's offset.</param>
/// <param name="End">The offset behind the last entry.</param>
/// <param name="Count">Entries.</param>
/// <param name="Latest">The latest time of an entry.</param>
public readonly record struct PortableBatch(int Bytes, Offset Base, Offset End, int Count, EntryTimestamp Latest)
{
    /// <summary>Bytes of a batch before its entries: <see cref="TryMeasure"/> wants as many.</summary>
    public const int HeaderBytes = 61;

    private const int UncountedBytes = 12;
    private const int MagicAt = 16;
    private const int ChecksumAt = 17;
    private const int ChecksumFrom = 21;
    private const byte Version = 2;

    /// <summary>Reads the header of a batch; false when it is none, or claims more than a batch may have.</summary>
    public static bool TryMeasure(ReadOnlySpan<byte> header, out PortableBatch batch)
    {
        batch = default;
        if (header.Length < HeaderBytes || header[MagicAt] != Version)
        {
            return false;
        }

        long first = BinaryPrimitives.ReadInt64BigEndian(header);
        int counted = BinaryPrimitives.ReadInt32BigEndian(header[8..]);
        int lastDelta = BinaryPrimitives.ReadInt32BigEndian(header[23..]);
        int count = BinaryPrimitives.ReadInt32BigEndian(header[57..]);
        if (first is < 0 or > Limits.MetadataNumberMax || counted < HeaderBytes - UncountedBytes || counted > Limits.BatchBytesMax - UncountedBytes || count < 1 || lastDelta < count - 1)
        {
            return false;
        }

        batch = new PortableBatch(
            counted + UncountedBytes, new Offset(first), new Offset(first + lastDelta + 1), count, new EntryTimestamp(BinaryPrimitives.ReadInt64BigEndian(header[35..])));
        return true;
    }

    /// <summary>
    /// Whether a whole batch is as its producer has sealed it. What the batch's own checksum leaves out is <paramref name="prefix"/>, the checksum itself
    /// included.
    /// </summary>
    internal static bool IsIntact(ReadOnlySpan<byte> batch, out ReadOnlySpan<byte> prefix)
    {
        prefix = batch[..ChecksumFrom];
        return Crc32C.Compute(batch[ChecksumFrom..]) == BinaryPrimitives.ReadUInt32BigEndian(batch[ChecksumAt..]);
    }
}
