using System.Buffers.Binary;

namespace Walrus;

/// <summary>
/// The fields of a Kafka record batch header that are needed to write and verify a segment's backup file
/// (docs/internals/formats/record-batch.md).
/// </summary>
/// <param name="Bytes">The batch size.</param>
/// <param name="Base">The first offset.</param>
/// <param name="End">The end offset (exclusive).</param>
/// <param name="Count">The entry count.</param>
/// <param name="Latest">The maximum timestamp.</param>
internal readonly record struct PortableBatch(int Bytes, Offset Base, Offset End, int Count, EntryTimestamp Latest)
{
    /// <summary>The size of a batch header.</summary>
    public const int HeaderBytes = 61;

    private const int UncountedBytes = 12;
    private const int MagicAt = 16;
    private const int ChecksumAt = 17;
    private const int ChecksumFrom = 21;
    private const byte Version = 2;

    /// <summary>Parses a batch header. Returns false if it is invalid or exceeds the size limit.</summary>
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
        if (first is < 0 or > Offset.NumberMax
            || counted < HeaderBytes - UncountedBytes
            || counted > BatchLimits.BytesMax - UncountedBytes
            || count < 1
            || lastDelta < count - 1)
        {
            return false;
        }

        batch = new PortableBatch(
            counted + UncountedBytes,
            new Offset(first),
            new Offset(first + lastDelta + 1),
            count,
            new EntryTimestamp(BinaryPrimitives.ReadInt64BigEndian(header[35..])));
        return true;
    }

    /// <summary>Verifies the batch CRC. <paramref name="prefix"/> receives the leading bytes that the CRC does not cover.</summary>
    internal static bool IsIntact(ReadOnlySpan<byte> batch, out ReadOnlySpan<byte> prefix)
    {
        prefix = batch[..ChecksumFrom];
        return Crc32C.Compute(batch[ChecksumFrom..]) == BinaryPrimitives.ReadUInt32BigEndian(batch[ChecksumAt..]);
    }
}
