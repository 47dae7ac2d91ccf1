namespace Walrus.Cluster;

/// <summary>Asks a node to make a copy of a sealed segment, or to go on with it. Bytes: docs/formats/segment-requests.md.</summary>
/// <param name="Segment">Which.</param>
/// <param name="Source">A node that has it.</param>
/// <param name="SealedEnd">After its last entry; the node's own metadata must say the same.</param>
internal readonly record struct CopyRequest(SegmentId Segment, NodeId Source, Offset SealedEnd)
{
    public byte[] Encode() => SegmentWire.Request(0, Segment, Source.Value, SealedEnd.Value);

    /// <summary>Null when the bytes are no such request.</summary>
    public static CopyRequest? TryDecode(ReadOnlySpan<byte> bytes) =>
        SegmentWire.Read(bytes, 0, static (ref reader, _) => new CopyRequest(reader.Segment(), new NodeId(reader.Number()), reader.Offset()));
}
