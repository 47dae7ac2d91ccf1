namespace Walrus.Cluster.Metadata;

/// <summary>Encodes the fields and commands of tiered storage. Requires format level 2.</summary>
internal static class TierCodec
{
    public static MetadataWriter Write(this MetadataWriter into, SegmentObject stored) =>
        into.Number(stored.Generation).Number(stored.Id).Number(stored.Length).Number(stored.Chunks).Number(stored.Latest.UnixMilliseconds);

    public static SegmentObject ReadObject(this ref MetadataReader from) =>
        new(from.Number(int.MaxValue), from.Number(), from.Number(), from.Number(int.MaxValue), new EntryTimestamp(from.Number()));

    public static MetadataWriter Write(this MetadataWriter into, DropReplicas drop) => into.List(
        drop.Segments, static (into, segment) => into.Write(segment.Partition).Number(segment.Number.Value).Number(segment.Generation));

    public static DropReplicas ReadDropReplicas(this ref MetadataReader from) => new(from.List(
        DropReplicas.CountMax,
        static (ref from) => new StoredSegment(from.ReadPartitionId(), from.ReadSegmentNumber(), from.Number(int.MaxValue))));

    public static MetadataWriter Write(this MetadataWriter into, AttachSegments attach) => into.Write(attach.Partition)
        .List(attach.Segments, static (into, segment) => into.Number(segment.Number.Value)
            .Number(segment.Base.Value)
            .Number(segment.End.Value)
            .Number(segment.Holes)
            .Write(segment.Facts)
            .Write(segment.Object))
        .Number(attach.Start.Value);

    public static AttachSegments ReadAttachSegments(this ref MetadataReader from) => new(
        from.ReadPartitionId(),
        from.List(AttachSegments.CountMax, static (ref from) => new AttachedSegment(
            from.ReadSegmentNumber(), new(from.Number()), new(from.Number()), from.Number(), from.ReadFacts(), from.ReadObject())),
        new Offset(from.Number()));
}
