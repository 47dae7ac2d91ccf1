using System.Buffers.Binary;

namespace Walrus.ObjectStorage;

/// <summary>A contiguous range of whole record batches in a segment object. It is the unit of downloads, checksums and caching.</summary>
/// <param name="End">The offset after the last record.</param>
/// <param name="Position">The position of the first byte in the object.</param>
/// <param name="Bytes">The length.</param>
/// <param name="Latest">The largest record timestamp.</param>
/// <param name="Checksum">The CRC-32C of all bytes.</param>
internal readonly record struct ObjectChunk(Offset End, long Position, int Bytes, EntryTimestamp Latest, uint Checksum);

/// <summary>
/// The metadata in a segment object's trailer. Together with the object's key and length, it lets a rebuilt cluster attach the segment.
/// </summary>
/// <param name="First">The first offset.</param>
/// <param name="End">The segment's end offset (exclusive).</param>
/// <param name="Records">The number of records: at least 1, and at most the size of the offset range.</param>
/// <param name="Latest">The largest record timestamp, and at least 0.</param>
/// <param name="FirstArrival">When the first record arrived.</param>
/// <param name="LastArrival">When the last record arrived.</param>
/// <param name="Chunks">The number of chunks.</param>
/// <param name="IsCompacted">True for the output of a compaction pass, which replaces all earlier segments.</param>
internal sealed record SegmentSummary(
    Offset First, Offset End, long Records, EntryTimestamp Latest, EntryTimestamp FirstArrival, EntryTimestamp LastArrival, int Chunks,
    bool IsCompacted);

/// <summary>Encodes the index and the trailer, which follow the batches of a segment object (docs/internals/formats/tier.md).</summary>
internal static class SegmentIndex
{
    public const int TrailerBytes = 72;

    /// <summary>The maximum number of chunks in an object. With chunks of 4 MiB, an object can hold 4 TiB.</summary>
    public const int ChunksMax = 1024 * 1024;

    private const int ItemBytes = 24;

    /// <summary>The magic bytes, which end with the format version (01).</summary>
    private static ReadOnlySpan<byte> Magic => "WTIER01"u8;

    /// <summary>The length of the index and the trailer together.</summary>
    public static int BytesOf(int chunks) => (chunks * ItemBytes) + TrailerBytes;

    public static byte[] Encode(SegmentKey key, SegmentSummary summary, IReadOnlyList<ObjectChunk> chunks)
    {
        byte[] bytes = new byte[BytesOf(chunks.Count)];
        SpanWriter writer = new(bytes);
        foreach (ObjectChunk chunk in chunks)
        {
            writer.Int64(chunk.End.Value);
            writer.Int64(chunk.Latest.UnixMilliseconds);
            writer.Int32(chunk.Bytes);
            writer.Int32((int)chunk.Checksum);
        }

        writer.Int32((int)Crc32C.Compute(bytes.AsSpan(..^TrailerBytes)));
        writer.Int32(chunks.Count);
        writer.Int64(summary.First.Value);
        writer.Int64(summary.End.Value);
        writer.Int64(summary.Records);
        writer.Int64(summary.Latest.UnixMilliseconds);
        writer.Int64(summary.FirstArrival.UnixMilliseconds);
        writer.Int64(summary.LastArrival.UnixMilliseconds);
        writer.Int32((int)ChecksumOf(key));
        writer.Byte(summary.IsCompacted ? (byte)1 : (byte)0);
        writer.Bytes(Magic);
        writer.Int32((int)Crc32C.Compute(bytes.AsSpan(^TrailerBytes..^sizeof(uint))));
        return bytes;
    }

    /// <summary>
    /// Decodes the trailer at the end of <paramref name="tail"/>. Returns null if the trailer is corrupt or belongs to another object.
    /// </summary>
    public static SegmentSummary? TryReadSummary(SegmentKey key, ReadOnlySpan<byte> tail)
    {
        if (tail.Length < TrailerBytes
            || BinaryPrimitives.ReadUInt32LittleEndian(tail[^sizeof(uint)..]) != Crc32C.Compute(tail[^TrailerBytes..^sizeof(uint)]))
        {
            return null;
        }

        SpanReader reader = new(tail[^(TrailerBytes - sizeof(uint))..]);
        int chunks = reader.Int32();
        long[] numbers = [reader.Int64(), reader.Int64(), reader.Int64(), reader.Int64(), reader.Int64(), reader.Int64()];
        (uint keyChecksum, byte flags) = ((uint)reader.Int32(), reader.Byte());
        return reader.Bytes(Magic.Length).SequenceEqual(Magic) && keyChecksum == ChecksumOf(key) && flags <= 1
            && chunks is > 0 and <= ChunksMax && numbers.All(static number => number is >= 0 and <= Offset.NumberMax)
            && numbers is [var first, var end, > 0 and var records, var latest, var firstArrival, var lastArrival]
            && records <= end - first && firstArrival <= lastArrival
                ? new SegmentSummary(new(first), new(end), records, new(latest), new(firstArrival), new(lastArrival), chunks, flags == 1)
                : null;
    }

    /// <summary>Decodes the index and the trailer of an object of <paramref name="length"/> bytes. Returns null if corrupt.</summary>
    public static ObjectChunk[]? TryReadChunks(SegmentKey key, ReadOnlySpan<byte> tail, long length)
    {
        if (TryReadSummary(key, tail) is not { } summary || tail.Length != BytesOf(summary.Chunks)
            || BinaryPrimitives.ReadUInt32LittleEndian(tail[^TrailerBytes..]) != Crc32C.Compute(tail[..^TrailerBytes]))
        {
            return null;
        }

        SpanReader reader = new(tail);
        ObjectChunk[] chunks = new ObjectChunk[summary.Chunks];
        (long position, long before) = (0, summary.First.Value);
        for (int i = 0; i < chunks.Length; i++)
        {
            (long end, long latest, int bytes) = (reader.Int64(), reader.Int64(), reader.Int32());
            if (end <= before || bytes is < PortableBatch.HeaderBytes or > BatchLimits.BytesMax)
            {
                return null;
            }

            chunks[i] = new ObjectChunk(new Offset(end), position, bytes, new EntryTimestamp(latest), (uint)reader.Int32());
            (position, before) = (position + bytes, end);
        }

        return position + tail.Length == length && before == summary.End.Value ? chunks : null;
    }

    private static uint ChecksumOf(SegmentKey key) => Crc32C.Compute(System.Text.Encoding.ASCII.GetBytes(key.ToString()));
}
