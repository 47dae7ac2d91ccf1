namespace Walrus.Protocol;

/// <summary>One step of rebuilding a cluster from its object store. An empty step only checks that the node uses that store.</summary>
public sealed record AdoptionDocument
{
    /// <summary>The topic to create.</summary>
    public AdoptedTopicDocument? Topic { get; init; }

    /// <summary>The segments to insert before a partition's first segment.</summary>
    public AdoptedSegmentsDocument? Segments { get; init; }
}

/// <summary>Creates a topic of a lost cluster, with empty partitions that begin where their objects end.</summary>
/// <param name="Name">The topic name.</param>
/// <param name="Uuid">The topic's globally unique id in the lost cluster.</param>
/// <param name="Ends">The end offset of each partition's objects.</param>
/// <param name="NextSegments">The number of each partition's open segment.</param>
/// <param name="Settings">As <see cref="SavedTopicDocument.Settings"/>.</param>
public sealed record AdoptedTopicDocument(
    string Name, Guid Uuid, IReadOnlyList<long> Ends, IReadOnlyList<int> NextSegments, OwnSettingsDocument Settings);

/// <summary>Segments whose offsets continue into a partition's first segment.</summary>
/// <param name="Topic">The topic name.</param>
/// <param name="Partition">The zero-based number.</param>
/// <param name="Start">The log start offset.</param>
/// <param name="Segments">At most 1,000 segments, oldest first.</param>
public sealed record AdoptedSegmentsDocument(string Topic, int Partition, long Start, IReadOnlyList<AdoptedSegmentDocument> Segments);

/// <summary>A segment object, as its key and its trailer describe it. Times are in milliseconds since 1970.</summary>
/// <param name="Segment">The segment number.</param>
/// <param name="Generation">The generation in the key.</param>
/// <param name="Id">The random number in the key.</param>
/// <param name="Length">The object's length in bytes.</param>
/// <param name="Chunks">The number of index items.</param>
/// <param name="First">The first offset.</param>
/// <param name="End">The end offset (exclusive).</param>
/// <param name="Records">The number of records.</param>
/// <param name="Latest">The largest record timestamp.</param>
/// <param name="FirstArrival">When the first record arrived.</param>
/// <param name="LastArrival">When the last record arrived.</param>
public sealed record AdoptedSegmentDocument(
    int Segment, int Generation, long Id, long Length, int Chunks, long First, long End, long Records, long Latest, long FirstArrival,
    long LastArrival);
