using Walrus.ObjectStorage;

namespace Walrus.Cluster.Metadata;

/// <summary>A verified copy of a sealed segment in the object store (docs/internals/formats/tier.md).</summary>
/// <param name="Generation">1 for the segment's first object, and one more for each replacement.</param>
/// <param name="Id">The random part of the object's key.</param>
/// <param name="Length">The object's length in bytes.</param>
/// <param name="Chunks">The number of items in the object's index.</param>
/// <param name="Latest">The largest record timestamp in the segment, or 0 if that is negative.</param>
public sealed record SegmentObject(int Generation, long Id, long Length, int Chunks, EntryTimestamp Latest)
{
    /// <summary>True if all values are in range.</summary>
    public bool IsValid => Generation > 0 && Id is >= 0 and <= Offset.NumberMax
        && Chunks is > 0 and <= SegmentIndex.ChunksMax
        && Length > SegmentIndex.BytesOf(Chunks) && Length <= Offset.NumberMax
        && Latest.UnixMilliseconds is >= 0 and <= Offset.NumberMax;

    internal SegmentKey KeyOf(TopicUuid topic, PartitionNumber partition, SegmentNumber segment) =>
        new(topic.Value, partition, segment, Generation, Id);
}
