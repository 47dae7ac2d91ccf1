namespace Walrus.Cluster;

/// <summary>A coordinator asks a replica for its promise and its length. Bytes: docs/formats/segment-requests.md.</summary>
/// <param name="Segment">Which.</param>
/// <param name="Epoch">The coordinator's.</param>
internal readonly record struct SealRequest(SegmentId Segment, SegmentEpoch Epoch)
{
    public byte[] Encode() => SegmentWire.Request(0, Segment, Epoch.Value);

    /// <summary>Null when the bytes are no such request.</summary>
    public static SealRequest? TryDecode(ReadOnlySpan<byte> bytes) =>
        SegmentWire.Read(bytes, 0, static (ref reader, _) => new SealRequest(reader.Segment(), new SegmentEpoch(reader.Number())));
}
