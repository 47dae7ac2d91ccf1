using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>
/// Makes a node start or resume copying a sealed segment from <paramref name="Source"/>. <paramref name="SealedEnd"/> must match the
/// segment's end offset in the receiving node's metadata.
/// </summary>
internal readonly record struct CopyRequest(SegmentId Segment, NodeId Source, Offset SealedEnd)
{
    public byte[] Encode() => SegmentWire.Request(0, Segment, Source.Value, SealedEnd.Value);

    public static CopyRequest? TryDecode(ReadOnlySpan<byte> bytes) =>
        SegmentWire.Read(
            bytes, 0, static (ref reader, _) => new CopyRequest(reader.Segment(), new NodeId(reader.Number()), reader.Offset()));
}
