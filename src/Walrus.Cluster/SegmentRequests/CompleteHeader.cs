namespace Walrus.Cluster;

/// <summary>Stands before the record batches with which a coordinator completes a sealed copy. Bytes: docs/formats/segment-requests.md.</summary>
/// <param name="Segment">Which.</param>
/// <param name="Epoch">The coordinator's.</param>
/// <param name="Expected">Where the batches begin, and where the copy must end.</param>
internal readonly record struct CompleteHeader(SegmentId Segment, SegmentEpoch Epoch, Offset Expected)
{
    /// <summary>Its length; batches follow it.</summary>
    public const int Bytes =
        SegmentWire.RequestBytes +
        sizeof(long) + // epoch
        sizeof(long); // expected

    public byte[] Encode() => SegmentWire.Request(0, Segment, Epoch.Value, Expected.Value);

    /// <summary>Null when the bytes do not begin so, or no batches follow.</summary>
    public static CompleteHeader? TryDecode(ReadOnlySpan<byte> bytes)
    {
        SpanReader reader = SegmentWire.Open(bytes, 0, out _);
        CompleteHeader header = new(reader.Segment(), new SegmentEpoch(reader.Number()), reader.Offset());
        return !reader.IsFailed && reader.Remaining > 0 ? header : null;
    }
}
