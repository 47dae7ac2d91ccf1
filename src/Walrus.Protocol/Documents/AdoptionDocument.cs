namespace Walrus.Protocol;

/// <summary>
/// One step of rebuilding a lost cluster from the object store of its tiered storage. Every step first checks that the node uses that
/// object store, and binds the cluster to it. A step with no property set does nothing else.
/// </summary>
internal sealed record AdoptionDocument
{
    /// <summary>The topic to create.</summary>
    public AdoptedTopicDocument? Topic { get; init; }

    /// <summary>The segments to insert before a partition's first segment.</summary>
    public AdoptedSegmentsDocument? Segments { get; init; }
}

/// <summary>
/// Recreates a topic of a lost cluster. Each partition starts empty, at the offset where its segments in the object store end.
/// </summary>
/// <param name="Name">The topic name.</param>
/// <param name="Uuid">The topic's globally unique id in the lost cluster.</param>
/// <param name="Ends">For each partition, the end offset (exclusive) of its segments in the object store.</param>
/// <param name="NextSegments">For each partition, the number to give its new open segment.</param>
/// <param name="Settings">The topic's overrides of the cluster defaults.</param>
internal sealed record AdoptedTopicDocument(
    string Name, Guid Uuid, IReadOnlyList<long> Ends, IReadOnlyList<int> NextSegments, OwnSettingsDocument Settings);

/// <summary>
/// Segments in the object store to prepend to a partition. They must end at the offset where the partition's first segment begins.
/// </summary>
/// <param name="Topic">The topic name.</param>
/// <param name="Partition">The partition number.</param>
/// <param name="Start">The log start offset.</param>
/// <param name="Segments">At most 1,000 segments, oldest first.</param>
internal sealed record AdoptedSegmentsDocument(string Topic, int Partition, long Start, IReadOnlyList<AdoptedSegmentDocument> Segments);

/// <summary>
/// A segment in the object store, with the values from its object key and the object's trailer. Times are in Unix milliseconds.
/// </summary>
/// <param name="Segment">The segment number.</param>
/// <param name="Generation">The generation in the object key, which increases when the segment's object is replaced.</param>
/// <param name="Id">The random ID in the object key.</param>
/// <param name="Length">The object's length in bytes.</param>
/// <param name="Chunks">The number of chunks (groups of batches) in the object's index.</param>
/// <param name="First">The first offset.</param>
/// <param name="End">The end offset (exclusive).</param>
/// <param name="Records">The number of records.</param>
/// <param name="Latest">The largest record timestamp.</param>
/// <param name="FirstArrival">When the first record arrived.</param>
/// <param name="LastArrival">When the last record arrived.</param>
internal sealed record AdoptedSegmentDocument(
    int Segment, int Generation, long Id, long Length, int Chunks, long First, long End, long Records, long Latest, long FirstArrival,
    long LastArrival);
