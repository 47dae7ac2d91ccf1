using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>
/// Long-polls until a replica's high watermark exceeds <paramref name="Seen"/>. The timeout is at most
/// <see cref="ClusterTimeouts.SegmentWaitMax"/>.
/// </summary>
internal readonly record struct WaitRequest(SegmentId Segment, Offset Seen, TimeSpan MaxWait)
{
    private const int Bytes =
        SegmentWire.RequestBytes +
        sizeof(long) + // seen
        sizeof(int); // timeout in milliseconds

    public byte[] Encode()
    {
        SpanWriter writer = SegmentWire.Begin(0, Bytes, out byte[] bytes);
        writer.Segment(Segment);
        writer.Int64(Seen.Value);
        writer.Int32((int)MaxWait.TotalMilliseconds);
        return bytes;
    }

    public static WaitRequest? TryDecode(ReadOnlySpan<byte> bytes) => SegmentWire.Read(bytes, 0, static (ref reader, _) =>
        new WaitRequest(
            reader.Segment(),
            reader.Offset(),
            TimeSpan.FromMilliseconds(reader.Int32((int)ClusterTimeouts.SegmentWaitMax.TotalMilliseconds))));
}
