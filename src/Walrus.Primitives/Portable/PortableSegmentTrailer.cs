using System.Buffers.Binary;

namespace Walrus;

/// <summary>The trailer of a portable segment (a segment's backup file).</summary>
/// <param name="End">The end offset (exclusive).</param>
/// <param name="Entries">The entry count.</param>
/// <param name="BatchBytes">The total size of the batches.</param>
/// <param name="Latest">The maximum timestamp.</param>
/// <param name="IndexCount">The number of index items.</param>
/// <param name="BatchChecksum">CRC-32C of the first 21 bytes of each batch, which the batch CRCs do not cover.</param>
/// <param name="IndexChecksum">CRC-32C of the index.</param>
internal readonly record struct PortableSegmentTrailer(
    Offset End, long Entries, long BatchBytes, EntryTimestamp Latest, int IndexCount, uint BatchChecksum, uint IndexChecksum)
{
    /// <summary>The size of the trailer, which is at the end of the file.</summary>
    public const int Bytes = 52;

    /// <summary>The size of one index item, which holds an offset and the file position of its batch.</summary>
    public const int IndexItemBytes = 16;

    private const int MagicAt = 44;
    private const int ChecksumAt = Bytes - sizeof(uint);

    private static ReadOnlySpan<byte> Magic => "GESW"u8;

    /// <summary>The size of the whole file in bytes.</summary>
    public long FileBytes => PortableSegment.HeaderBytes + BatchBytes + ((long)IndexCount * IndexItemBytes) + Bytes;

    /// <summary>
    /// Parses a trailer. Returns false if it is invalid or does not match the file's length, for example because the file was truncated.
    /// </summary>
    /// <param name="trailer">The last <see cref="Bytes"/> of the file.</param>
    /// <param name="fileBytes">The file's length.</param>
    /// <param name="read">The trailer.</param>
    public static bool TryRead(ReadOnlySpan<byte> trailer, long fileBytes, out PortableSegmentTrailer read)
    {
        read = default;
        if (trailer.Length != Bytes
            || !trailer[MagicAt..].StartsWith(Magic)
            || BinaryPrimitives.ReadUInt32LittleEndian(trailer[ChecksumAt..]) != Crc32C.Compute(trailer[..ChecksumAt]))
        {
            return false;
        }

        long end = BinaryPrimitives.ReadInt64LittleEndian(trailer);
        long entries = BinaryPrimitives.ReadInt64LittleEndian(trailer[8..]);
        long batchBytes = BinaryPrimitives.ReadInt64LittleEndian(trailer[16..]);
        int indexCount = BinaryPrimitives.ReadInt32LittleEndian(trailer[32..]);
        if (end < 0 || entries < 0 || batchBytes < 0 || batchBytes > fileBytes || indexCount < 0)
        {
            return false;
        }

        read = new PortableSegmentTrailer(
            new Offset(end), entries, batchBytes, new EntryTimestamp(BinaryPrimitives.ReadInt64LittleEndian(trailer[24..])), indexCount,
            BinaryPrimitives.ReadUInt32LittleEndian(trailer[36..]), BinaryPrimitives.ReadUInt32LittleEndian(trailer[40..]));
        return read.FileBytes == fileBytes;
    }

    internal void Write(Span<byte> into)
    {
        BinaryPrimitives.WriteInt64LittleEndian(into, End.Value);
        BinaryPrimitives.WriteInt64LittleEndian(into[8..], Entries);
        BinaryPrimitives.WriteInt64LittleEndian(into[16..], BatchBytes);
        BinaryPrimitives.WriteInt64LittleEndian(into[24..], Latest.UnixMilliseconds);
        BinaryPrimitives.WriteInt32LittleEndian(into[32..], IndexCount);
        BinaryPrimitives.WriteUInt32LittleEndian(into[36..], BatchChecksum);
        BinaryPrimitives.WriteUInt32LittleEndian(into[40..], IndexChecksum);
        Magic.CopyTo(into[MagicAt..]);
        BinaryPrimitives.WriteUInt32LittleEndian(into[ChecksumAt..], Crc32C.Compute(into[..ChecksumAt]));
    }
}
