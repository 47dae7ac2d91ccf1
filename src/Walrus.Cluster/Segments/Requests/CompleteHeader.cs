using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>
/// The header of a request that appends missing batches to a fenced replica. <paramref name="Expected"/> must equal the replica's end
/// offset.
/// </summary>
internal readonly record struct CompleteHeader(SegmentId Segment, SegmentEpoch Epoch, Offset Expected)
{
    /// <summary>The header size. The batches follow.</summary>
    public const int Bytes =
        SegmentWire.RequestBytes +
        sizeof(long) + // epoch
        sizeof(long); // expected

    public byte[] Encode() => SegmentWire.Request(0, Segment, Epoch.Value, Expected.Value);

    /// <summary>Returns null if the header is malformed or no batches follow.</summary>
    public static CompleteHeader? TryDecode(ReadOnlySpan<byte> bytes)
    {
        SpanReader reader = SegmentWire.Open(bytes, 0, out _);
        CompleteHeader header = new(reader.Segment(), new SegmentEpoch(reader.Number()), reader.Offset());
        return !reader.IsFailed && reader.Remaining > 0 ? header : null;
    }
}
