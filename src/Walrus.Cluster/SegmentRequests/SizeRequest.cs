namespace Walrus.Cluster;

/// <summary>Asks a node how large and how young its copy of a sealed segment is. Bytes: docs/formats/segment-requests.md.</summary>
/// <param name="Segment">Which.</param>
/// <param name="SealedEnd">After its last entry, as the asker knows: an answer is about a whole copy.</param>
internal readonly record struct SizeRequest(SegmentId Segment, Offset SealedEnd)
{
    public byte[] Encode() => SegmentWire.Request(0, Segment, SealedEnd.Value);

    /// <summary>Null when the bytes are no such request.</summary>
    public static SizeRequest? TryDecode(ReadOnlySpan<byte> bytes) =>
        SegmentWire.Read(bytes, 0, static (ref reader, _) => new SizeRequest(reader.Segment(), reader.Offset()));
}
