using Walrus.Cluster.Metadata;
using Walrus.Cluster.Replication.Producers;

namespace Walrus.Cluster;

/// <summary>
/// The header of a request to store the producer snapshot at a segment's base offset (docs/internals/formats/producers.md). The table
/// follows. The response is one byte, 1 on success.
/// </summary>
internal readonly record struct StoreProducerStateRequest(SegmentId Segment)
{
    /// <summary>The size of the request header, which precedes the encoded producer state.</summary>
    public const int Bytes = sizeof(byte) + ClusterFields.SegmentBytes;

    private const byte Version = 1;

    public byte[] Encode()
    {
        byte[] bytes = new byte[Bytes];
        SpanWriter writer = new(bytes);
        writer.Byte(Version);
        writer.Segment(Segment);
        return bytes;
    }

    /// <summary>Returns false unless the input is a valid header followed by a valid table.</summary>
    public static bool TryDecode(ReadOnlySpan<byte> bytes, out StoreProducerStateRequest keep)
    {
        SpanReader reader = new(bytes);
        reader.Require(Version);
        keep = new StoreProducerStateRequest(reader.Segment());
        return !reader.IsFailed && ProducerTableCodec.Decode(bytes[Bytes..], TimeSpan.Zero) is not null;
    }
}
