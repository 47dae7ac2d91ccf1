using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>Fences a replica at the seal's epoch and requests its end offset (docs/internals/formats/segment-requests.md).</summary>
internal readonly record struct SealRequest(SegmentId Segment, SegmentEpoch Epoch)
{
    public byte[] Encode() => SegmentWire.Request(0, Segment, Epoch.Value);

    public static SealRequest? TryDecode(ReadOnlySpan<byte> bytes) =>
        SegmentWire.Read(bytes, 0, static (ref reader, _) => new SealRequest(reader.Segment(), new SegmentEpoch(reader.Number())));
}
