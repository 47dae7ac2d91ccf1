namespace Walrus.Cluster;

/// <summary>Asks a node to answer when more of its copy is committed, or when its patience ends. Bytes: docs/formats/segment-requests.md.</summary>
/// <param name="Segment">Which.</param>
/// <param name="Seen">What the asker has: anything committed beyond ends the wait.</param>
/// <param name="Patience">How long, in whole milliseconds, at most <see cref="Limits.SegmentWaitMax"/>.</param>
internal readonly record struct WaitRequest(SegmentId Segment, Offset Seen, TimeSpan Patience)
{
    private const int Bytes =
        SegmentWire.RequestBytes +
        sizeof(long) + // seen
        sizeof(int); // patience

    public byte[] Encode()
    {
        SpanWriter writer = SegmentWire.Begin(0, Bytes, out byte[] bytes);
        writer.Segment(Segment);
        writer.Int64(Seen.Value);
        writer.Int32((int)Patience.TotalMilliseconds);
        return bytes;
    }

    /// <summary>Null when the bytes are no such request.</summary>
    public static WaitRequest? TryDecode(ReadOnlySpan<byte> bytes) => SegmentWire.Read(bytes, 0, static (ref reader, _) =>
        new WaitRequest(reader.Segment(), reader.Offset(), TimeSpan.FromMilliseconds(reader.Int32((int)Limits.SegmentWaitMax.TotalMilliseconds))));
}
