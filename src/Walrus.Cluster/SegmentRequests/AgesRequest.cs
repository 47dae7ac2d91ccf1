namespace Walrus.Cluster;

/// <summary>Asks a node how long it has had the entries of a copy, and where in it so many bytes begin. Bytes: docs/formats/segment-requests.md.</summary>
/// <param name="Segment">Which.</param>
/// <param name="Bytes">How many of the newest bytes are to be kept; 0 when there is no such bound.</param>
internal readonly record struct AgesRequest(SegmentId Segment, long Bytes)
{
    public byte[] Encode() => SegmentWire.Request(0, Segment, Bytes);

    /// <summary>Null when the bytes are no such request.</summary>
    public static AgesRequest? TryDecode(ReadOnlySpan<byte> bytes) =>
        SegmentWire.Read(bytes, 0, static (ref reader, _) => new AgesRequest(reader.Segment(), reader.Number()));
}
