namespace Walrus.Cluster.Metadata;

/// <summary>
/// The segment encoding of format level 0. It omits the number and base offset, which the reader derives from the previous segment.
/// </summary>
internal static class SegmentCodec
{
    /// <summary>Marks a segment that may contain idempotent batches. Stored in the same byte as the segment's status.</summary>
    private const byte SequencedFlag = 0x80;

    public static MetadataWriter WriteSegment(this MetadataWriter into, SegmentMetadata segment)
    {
        into.Byte((byte)((byte)segment.Status | (segment.IsSequenced ? SequencedFlag : 0)));
        into.Number(segment.Epoch.Value);
        into.Write(segment.Leader);
        into.Write(segment.Replicas);
        return segment.Status switch
        {
            SegmentStatus.Sealed => into.Number(segment.SealedLength),
            SegmentStatus.Sealing => into.Write(segment.Coordinator),
            _ => into,
        };
    }

    /// <summary>Returns null if the input is invalid.</summary>
    public static SegmentMetadata? ReadSegment(this ref MetadataReader from, SegmentNumber number, Offset start)
    {
        byte flags = from.Byte();
        byte status = (byte)(flags & ~SequencedFlag);
        SegmentEpoch epoch = new(from.Number());
        NodeIncarnation leader = from.ReadNodeIncarnation();
        ReplicaSet replicas = from.ReadReplicas();
        long count = status == (byte)SegmentStatus.Sealed ? from.Number() : 0;
        NodeIncarnation coordinator = status == (byte)SegmentStatus.Sealing ? from.ReadNodeIncarnation() : NodeIncarnation.None;
        from.Require(status <= (byte)SegmentStatus.Sealed && count <= Offset.NumberMax - start.Value);
        return from.IsBroken ? null : new SegmentMetadata
        {
            Number = number,
            LeaderEpoch = new LeaderEpoch(number.Value),
            Epoch = epoch,
            Leader = leader,
            Replicas = replicas,
            Status = (SegmentStatus)status,
            Base = start,
            SealedLength = count,
            Coordinator = coordinator,
            IsSequenced = (flags & SequencedFlag) != 0,
        };
    }
}
