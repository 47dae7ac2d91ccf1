using Walrus.Cluster.Producers;

namespace Walrus.Cluster;

/// <summary>Asks what a node knows of the producers of a partition at the end of a sealed segment (docs/formats/producers.md).</summary>
/// <param name="Segment">The last segment in which producers wrote.</param>
/// <param name="End">Where it ends.</param>
internal readonly record struct ProducerAsk(SegmentId Segment, Offset End)
{
    private const byte First = 1;
    private const byte Second = 2;
    private const int Bytes = sizeof(byte) + ClusterFields.SegmentBytes + sizeof(long); // Version, segment, end.

    /// <summary>In which format the answer is to be.</summary>
    public FormatLevel Level { get; init; }

    /// <summary>The bytes of the question.</summary>
    public byte[] Encode()
    {
        byte[] bytes = new byte[Bytes];
        SpanWriter writer = new(bytes);
        writer.Byte(Level == FormatLevel.First ? First : Second);
        writer.Segment(Segment);
        writer.Int64(End.Value);
        return bytes;
    }

    /// <summary>False when these are not the bytes of a question.</summary>
    public static bool TryDecode(ReadOnlySpan<byte> bytes, out ProducerAsk ask)
    {
        SpanReader reader = new(bytes);
        byte version = reader.Byte(Second);
        ask = new ProducerAsk(reader.Segment(), reader.Offset()) { Level = new FormatLevel(version - First) };
        return version >= First && reader.IsComplete;
    }
}
