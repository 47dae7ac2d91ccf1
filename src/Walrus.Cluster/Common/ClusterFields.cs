using System.Text;
using System.Text.Unicode;

namespace Walrus.Cluster;

/// <summary>Fields of fixed length in requests between nodes. A value out of its range makes the reader fail, and reads as zero.</summary>
internal static class ClusterFields
{
    /// <summary>Topic, partition, segment.</summary>
    public const int SegmentBytes = sizeof(long) + sizeof(int) + sizeof(int);

    /// <summary>0 to <paramref name="max"/>.</summary>
    public static byte Byte(this ref SpanReader reader, byte max)
    {
        byte value = reader.Byte();
        return reader.Checked(value, value <= max);
    }

    /// <summary>A byte that has to be <paramref name="value"/>.</summary>
    public static void Require(this ref SpanReader reader, byte value) => _ = reader.Checked(value, reader.Byte() == value);

    /// <summary>0 to <paramref name="max"/>.</summary>
    public static int Int32(this ref SpanReader reader, int max)
    {
        int value = reader.Int32();
        return reader.Checked(value, value >= 0 && value <= max);
    }

    /// <summary>0 to <see cref="Limits.MetadataNumberMax"/>, like every number of the metadata.</summary>
    public static long Number(this ref SpanReader reader) => reader.Natural(Limits.MetadataNumberMax);

    /// <summary>Eight bytes, 0 to <paramref name="max"/>.</summary>
    public static long Natural(this ref SpanReader reader, long max = long.MaxValue)
    {
        long value = reader.Int64();
        return reader.Checked(value, value >= 0 && value <= max);
    }

    public static Offset Offset(this ref SpanReader reader) => new(reader.Number());

    public static SegmentId Segment(this ref SpanReader reader) => new(
        new PartitionId(new TopicId(reader.Number()), new PartitionNumber(reader.Int32(Limits.TopicPartitionsMax))),
        new SegmentNumber(reader.Int32(Limits.SegmentNumberMax)));

    public static void Segment(this ref SpanWriter writer, SegmentId segment)
    {
        writer.Int64(segment.Partition.Topic.Value);
        writer.Int32(segment.Partition.Number.Value);
        writer.Int32(segment.Number.Value);
    }

    /// <summary>The UTF-8 of a reason; what does not fit into <see cref="Limits.PeerRefusalTextBytesMax"/> is cut between two characters.</summary>
    public static byte[] ReasonBytes(string? reason)
    {
        Span<byte> bytes = stackalloc byte[Limits.PeerRefusalTextBytesMax];
        _ = Utf8.FromUtf16(reason, bytes, out _, out int length);
        return bytes[..length].ToArray();
    }

    /// <summary>Null when <see cref="ReasonBytes"/> cannot have given these.</summary>
    public static string? ReasonOf(ReadOnlySpan<byte> bytes) => bytes.Length <= Limits.PeerRefusalTextBytesMax && Utf8.IsValid(bytes) ? Encoding.UTF8.GetString(bytes) : null;
}
