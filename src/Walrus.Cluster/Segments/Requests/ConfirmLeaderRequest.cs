using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>
/// Checks that a segment's leader is still its leader. A follower confirms that no failover has made it reject that leader, and the leader
/// confirms that it still accepts appends (docs/internals/formats/segment-requests.md).
/// </summary>
internal readonly record struct ConfirmLeaderRequest(SegmentId Segment, SegmentEpoch Epoch)
{
    public byte[] Encode() => SegmentWire.Request(0, Segment, Epoch.Value);

    public static ConfirmLeaderRequest? TryDecode(ReadOnlySpan<byte> bytes) =>
        SegmentWire.Read(bytes, 0, static (ref reader, _) => new ConfirmLeaderRequest(reader.Segment(), new SegmentEpoch(reader.Number())));
}
