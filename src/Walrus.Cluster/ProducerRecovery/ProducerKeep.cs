using Walrus.Cluster.Producers;

namespace Walrus.Cluster;

/// <summary>
/// Asks a replica to keep what is known of producers at the base of a segment: this header, then the table (docs/formats/producers.md). The answer is one byte:
/// 1 when it is kept.
/// </summary>
/// <param name="Segment">The open segment.</param>
internal readonly record struct ProducerKeep(SegmentId Segment)
{
    /// <summary>Bytes before the table.</summary>
    public const int Bytes = sizeof(byte) + ClusterFields.SegmentBytes;

    private const byte Version = 1;

    /// <summary>The header's bytes.</summary>
    public byte[] Encode()
    {
        byte[] bytes = new byte[Bytes];
        SpanWriter writer = new(bytes);
        writer.Byte(Version);
        writer.Segment(Segment);
        return bytes;
    }

    /// <summary>False when the bytes do not begin with a header and a table does not follow it.</summary>
    public static bool TryDecode(ReadOnlySpan<byte> bytes, out ProducerKeep keep)
    {
        SpanReader reader = new(bytes);
        reader.Require(Version);
        keep = new ProducerKeep(reader.Segment());
        return !reader.IsFailed && ProducerTableCodec.Decode(bytes[Bytes..], TimeSpan.Zero) is not null;
    }
}
