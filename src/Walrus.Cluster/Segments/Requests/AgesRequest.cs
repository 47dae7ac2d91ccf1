using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>
/// Requests a replica's retention data. <paramref name="Bytes"/> is the number of newest bytes to retain, or 0 for no size limit.
/// </summary>
internal readonly record struct AgesRequest(SegmentId Segment, long Bytes)
{
    public byte[] Encode() => SegmentWire.Request(0, Segment, Bytes);

    public static AgesRequest? TryDecode(ReadOnlySpan<byte> bytes) =>
        SegmentWire.Read(bytes, 0, static (ref reader, _) => new AgesRequest(reader.Segment(), reader.Number()));
}
