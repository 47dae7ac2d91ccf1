namespace Walrus.Cluster;

/// <summary>
/// Asks a replica whether it still stands by a segment's leader: it has promised nothing to a coordinator; of the leader itself, whether it lets appends in.
/// Bytes: docs/formats/segment-requests.md.
/// </summary>
/// <param name="Segment">Which.</param>
/// <param name="Epoch">In which it is written, as the asker knows.</param>
internal readonly record struct StandRequest(SegmentId Segment, SegmentEpoch Epoch)
{
    public byte[] Encode() => SegmentWire.Request(0, Segment, Epoch.Value);

    /// <summary>Null when the bytes are no such request.</summary>
    public static StandRequest? TryDecode(ReadOnlySpan<byte> bytes) =>
        SegmentWire.Read(bytes, 0, static (ref reader, _) => new StandRequest(reader.Segment(), new SegmentEpoch(reader.Number())));

    /// <summary>The answer of a replica.</summary>
    public static byte[] EncodeAnswer(bool standsBy) => SegmentWire.Answer(standsBy ? (byte)1 : (byte)0);

    /// <summary>Null when the bytes are no such answer.</summary>
    public static bool? TryDecodeAnswer(ReadOnlySpan<byte> bytes) => SegmentWire.Read(bytes, 1, static (ref _, code) => code == 1);
}
