using System.Text;
using System.Text.Unicode;
using Walrus.Cluster.Metadata;
using Walrus.Peers;

namespace Walrus.Cluster;

/// <summary>
/// Reads and writes the fixed-length fields of peer requests. Reading an out-of-range value returns zero and marks the reader as failed.
/// </summary>
internal static class ClusterFields
{
    /// <summary>The encoded size of a segment ID.</summary>
    public const int SegmentBytes = sizeof(long) + sizeof(int) + sizeof(int);

    public static byte Byte(this ref SpanReader reader, byte max)
    {
        byte value = reader.Byte();
        return reader.Checked(value, value <= max);
    }

    /// <summary>Reads one byte, and marks the reader as failed unless the byte equals <paramref name="value"/>.</summary>
    public static void Require(this ref SpanReader reader, byte value) => _ = reader.Checked(value, reader.Byte() == value);

    public static int Int32(this ref SpanReader reader, int max)
    {
        int value = reader.Int32();
        return reader.Checked(value, value >= 0 && value <= max);
    }

    /// <summary>Reads a 64-bit value from 0 to <see cref="Offset.NumberMax"/>.</summary>
    public static long Number(this ref SpanReader reader) => reader.Natural(Walrus.Offset.NumberMax);

    /// <summary>Reads a 64-bit value from 0 to <paramref name="max"/>.</summary>
    public static long Natural(this ref SpanReader reader, long max = long.MaxValue)
    {
        long value = reader.Int64();
        return reader.Checked(value, value >= 0 && value <= max);
    }

    public static Offset Offset(this ref SpanReader reader) => new(reader.Number());

    public static SegmentId Segment(this ref SpanReader reader) => new(
        new PartitionId(new TopicId(reader.Number()), new PartitionNumber(reader.Int32(PartitionNumber.PartitionsMax))),
        new SegmentNumber(reader.Int32(SegmentNumber.ValueMax)));

    public static void Segment(this ref SpanWriter writer, SegmentId segment)
    {
        writer.Int64(segment.Partition.Topic.Value);
        writer.Int32(segment.Partition.Number.Value);
        writer.Int32(segment.Number.Value);
    }

    /// <summary>
    /// Encodes an error message as UTF-8, truncated at a character boundary to <see cref="PeerReply.RefusalTextBytesMax"/>.
    /// </summary>
    public static byte[] ReasonBytes(string? reason)
    {
        Span<byte> bytes = stackalloc byte[PeerReply.RefusalTextBytesMax];
        _ = Utf8.FromUtf16(reason, bytes, out _, out int length);
        return bytes[..length].ToArray();
    }

    /// <summary>Decodes an error message. Returns null if it is too long or invalid UTF-8.</summary>
    public static string? ReasonOf(ReadOnlySpan<byte> bytes) =>
        bytes.Length <= PeerReply.RefusalTextBytesMax && Utf8.IsValid(bytes) ? Encoding.UTF8.GetString(bytes) : null;
}
