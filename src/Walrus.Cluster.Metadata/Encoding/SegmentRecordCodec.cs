namespace Walrus.Cluster.Metadata;

/// <summary>
/// The segment encoding from format level 1. Delta encoding against the previous segment keeps it to about 20 bytes. It omits the number
/// and base offset.
/// </summary>
internal static class SegmentRecordCodec
{
    private const byte StatusBits = 0x03;
    private const byte IsSequenced = 0x04;
    private const byte HasLeaderEpoch = 0x08;
    private const byte HasHoles = 0x10;
    private const byte HasFacts = 0x20;
    private const byte HasGap = 0x40;
    private const byte IsSlot = 0x80;

    /// <summary>
    /// A flag that is set if the segment's replica set is encoded next. Without it, the segment has the previous segment's replicas.
    /// </summary>
    private const byte OnNodes = 1;

    private const byte HasObject = 2;

    /// <summary>A flag that is set if the segment has no replicas, although the previous segment has some.</summary>
    private const byte OnNoNode = 4;

    /// <summary>The location's byte holds the segment's origin above its three flags.</summary>
    private const int OriginShift = 3;

    private const byte HasBytes = 1;
    private const byte HasTimes = 2;
    private const byte AllFacts = 3;

    /// <summary>
    /// Encodes a segment relative to its predecessor <paramref name="before"/>. Pass null if the decoder will not have the predecessor.
    /// </summary>
    public static void WriteRecord(this MetadataWriter into, SegmentMetadata segment, SegmentMetadata? before)
    {
        long? gap = GapOf(segment, before) is > 0 and var offsets ? offsets : null;
        long? leaderEpoch = segment.LeaderEpoch == UsualEpoch(segment.Number, before) ? null : segment.LeaderEpoch.Value;
        long? holes = segment.Holes > 0 ? segment.Holes : null;
        into.Byte((byte)((byte)segment.Status
            | (segment.IsSequenced ? IsSequenced : 0)
            | (leaderEpoch is null ? 0 : HasLeaderEpoch)
            | (holes is null ? 0 : HasHoles)
            | (segment.Facts.IsUnknown ? 0 : HasFacts)
            | (gap is null ? 0 : HasGap)
            | (segment.IsSlot ? IsSlot : 0)));
        into.NumberIfAny(gap);
        into.Number(segment.Serial.Value - (before?.Serial.Value ?? 0));
        into.Number(segment.Epoch.Value - (before?.Epoch.Value ?? 0));
        into.Write(segment.Leader);
        into.NumberIfAny(leaderEpoch);
        byte places = PlacesOf(segment.Replicas, segment.Object, before);
        into.Byte((byte)(places | (segment.Origin.Bits << OriginShift)));
        if ((places & OnNodes) != 0)
        {
            into.Write(segment.Replicas);
        }

        if (segment.Object is { } stored)
        {
            into.Write(stored);
        }

        if (segment.Status == SegmentStatus.Sealing)
        {
            into.Write(segment.Coordinator);
        }
        else if (segment.Status == SegmentStatus.Sealed)
        {
            into.Number(segment.SealedLength);
        }

        into.NumberIfAny(holes);
        if (!segment.Facts.IsUnknown)
        {
            into.Write(segment.Facts, LastOf(before));
        }
    }

    /// <summary>Returns null if the input is invalid.</summary>
    public static SegmentMetadata? ReadRecord(this ref MetadataReader from, SegmentNumber number, Offset start, SegmentMetadata? before)
    {
        byte flags = from.Byte();
        SegmentStatus status = (SegmentStatus)(flags & StatusBits);
        long gap = (flags & HasGap) != 0 ? from.Number() : 0;
        SegmentSerial serial = new((before?.Serial.Value ?? 0) + from.Number());
        SegmentEpoch epoch = new((before?.Epoch.Value ?? 0) + from.Number());
        NodeIncarnation leader = from.ReadNodeIncarnation();
        LeaderEpoch usual = UsualEpoch(number, before);
        LeaderEpoch leaderEpoch = (flags & HasLeaderEpoch) != 0 ? new LeaderEpoch(from.Number(int.MaxValue)) : usual;
        byte location = from.Byte();
        int places = location & (OnNodes | HasObject | OnNoNode);
        SegmentOrigin? origin = SegmentOrigin.FromBits(location >> OriginShift);
        ReplicaSet? replicas =
            (places & OnNodes) != 0 ? from.ReadReplicas() : (places & OnNoNode) != 0 ? ReplicaSet.None : before?.Replicas;
        SegmentObject? stored = (places & HasObject) != 0 ? from.ReadObject() : null;
        NodeIncarnation coordinator = status == SegmentStatus.Sealing ? from.ReadNodeIncarnation() : NodeIncarnation.None;
        long length = status == SegmentStatus.Sealed ? from.Number() : 0;
        long holes = (flags & HasHoles) != 0 ? from.Number() : 0;
        SealedSegmentStats facts = (flags & HasFacts) != 0 ? from.ReadFacts(LastOf(before)) : SealedSegmentStats.Unknown;

        // Enforce the canonical form: an optional field must differ from its default.
        bool isSound = status <= SegmentStatus.Sealed && origin is not null
            && (flags & HasLeaderEpoch) != 0 == (leaderEpoch != usual)
            && (flags & HasGap) != 0 == (gap > 0) && (gap == 0 || before is not null)
            && (flags & HasHoles) != 0 == (holes > 0)
            && (flags & HasFacts) != 0 != facts.IsUnknown
            && replicas is not null && places == PlacesOf(replicas, stored, before)
            && length <= Offset.NumberMax - start.Value - gap && serial.Value <= Offset.NumberMax
            && epoch.Value <= Offset.NumberMax;
        from.Require(isSound);
        return from.IsBroken ? null : new SegmentMetadata
        {
            Number = number,
            Serial = serial,
            LeaderEpoch = leaderEpoch,
            Epoch = epoch,
            Leader = leader,
            Replicas = replicas!,
            Status = status,
            Base = start + gap,
            SealedLength = length,
            Holes = holes,
            Facts = facts,
            Coordinator = coordinator,
            Object = stored,
            Origin = origin.GetValueOrDefault(),
            IsSequenced = (flags & IsSequenced) != 0,
            IsSlot = (flags & IsSlot) != 0,
        };
    }

    /// <summary>Writes a sealed segment's optional statistics. Times are encoded relative to <paramref name="near"/>.</summary>
    public static MetadataWriter Write(this MetadataWriter into, SealedSegmentStats facts, EntryTimestamp near = default)
    {
        into.Byte((byte)((facts.Bytes is null ? 0 : HasBytes) | (facts.Times is null ? 0 : HasTimes)));
        into.NumberIfAny(facts.Bytes);
        if (facts.Times is { } times)
        {
            into.Signed(times.First.UnixMilliseconds - near.UnixMilliseconds);
            into.Number(times.Last.UnixMilliseconds - times.First.UnixMilliseconds);
        }

        return into;
    }

    /// <inheritdoc cref="Write(MetadataWriter, SealedSegmentStats, EntryTimestamp)"/>
    public static SealedSegmentStats ReadFacts(this ref MetadataReader from, EntryTimestamp near = default)
    {
        byte known = from.Byte(AllFacts);
        long? bytes = (known & HasBytes) != 0 ? from.Number() : null;
        SegmentTimes? times = null;
        if ((known & HasTimes) != 0)
        {
            long first = near.UnixMilliseconds + from.Signed();
            times = new SegmentTimes(new EntryTimestamp(first), new EntryTimestamp(first + from.Number()));
        }

        SealedSegmentStats facts = new(bytes, times);
        from.Require(facts.IsValid);
        return from.IsBroken ? SealedSegmentStats.Unknown : facts;
    }

    private static byte PlacesOf(ReplicaSet replicas, SegmentObject? stored, SegmentMetadata? before) =>
        (byte)((replicas.Equals(before?.Replicas) ? 0 : replicas.Count == 0 ? OnNoNode : OnNodes) | (stored is null ? 0 : HasObject));

    /// <summary>
    /// The number of offsets between the previous segment's end and this segment's base. Nonzero only if a failover sealed the previous
    /// segment below the log start offset.
    /// </summary>
    private static long GapOf(SegmentMetadata segment, SegmentMetadata? before) =>
        before is null ? 0 : segment.Base - before.SealedEnd!.Value;

    /// <summary>The default leader epoch: the previous epoch plus one, or the segment number for the first segment.</summary>
    private static LeaderEpoch UsualEpoch(SegmentNumber number, SegmentMetadata? before) =>
        before?.LeaderEpoch.Next ?? new LeaderEpoch(number.Value);

    private static EntryTimestamp LastOf(SegmentMetadata? segment) => segment?.Facts.Times?.Last ?? default;
}
