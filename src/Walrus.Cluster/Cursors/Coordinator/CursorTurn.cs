namespace Walrus.Cluster;

/// <summary>What a call wants of a cursor. Numbers are on the wire.</summary>
internal enum CursorVerb
{
    /// <summary>The next entry.</summary>
    Next = 1,

    /// <summary>Put it there.</summary>
    Place = 2,

    /// <summary>Where it is.</summary>
    Position = 3,
}

/// <summary>What is asked of an owner.</summary>
/// <param name="Verb">What to do.</param>
/// <param name="Key">The cursor.</param>
/// <param name="Position">Where to put it.</param>
internal readonly record struct CursorQuestion(CursorVerb Verb, CursorKey Key, Offset Position = default) : IOwnerQuestion
{
    public static string Noun => "cursor";

    public string Subject => Key.ToString();

    public TopicId Topic => Key.Partition.Topic;

    public bool IsKnownIn(ClusterMetadata state) => state.FindPartition(Key.Partition) is not null;

    public PartitionNumber ShareOf(int partitions) => CursorTopic.PartitionOf(Key.Partition, Key.Name, partitions);
}

/// <summary>A call at a cursor's owner.</summary>
internal sealed class CursorTurn(CursorQuestion question, CancellationToken cancellation) : OwnerTurn<CursorQuestion, CursorAnswer>(question, cancellation);
