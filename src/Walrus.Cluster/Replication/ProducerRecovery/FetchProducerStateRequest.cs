using Walrus.Cluster.Metadata;
using Walrus.Cluster.Replication.Producers;

namespace Walrus.Cluster;

/// <summary>
/// Requests the producer state at the end of <paramref name="Segment"/>, the last segment with idempotent writes
/// (docs/internals/formats/producers.md).
/// </summary>
internal readonly record struct FetchProducerStateRequest(SegmentId Segment, Offset End)
{
    private const byte Version = 3;
    private const int Bytes = sizeof(byte) + ClusterFields.SegmentBytes + sizeof(long); // Version, segment, end.

    public byte[] Encode()
    {
        byte[] bytes = new byte[Bytes];
        SpanWriter writer = new(bytes);
        writer.Byte(Version);
        writer.Segment(Segment);
        writer.Int64(End.Value);
        return bytes;
    }

    /// <summary>Returns false if the request is malformed.</summary>
    public static bool TryDecode(ReadOnlySpan<byte> bytes, out FetchProducerStateRequest ask)
    {
        SpanReader reader = new(bytes);
        reader.Require(Version);
        ask = new FetchProducerStateRequest(reader.Segment(), reader.Offset());
        return reader.IsComplete;
    }
}
