namespace Walrus.Cluster.Metadata;

/// <summary>Identifies a partition in the cluster. Never reused, because a recreated topic gets a new topic ID.</summary>
public readonly record struct PartitionId(TopicId Topic, PartitionNumber Number) : IComparable<PartitionId>
{
    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <(PartitionId left, PartitionId right) => left.CompareTo(right) < 0;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >(PartitionId left, PartitionId right) => left.CompareTo(right) > 0;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <=(PartitionId left, PartitionId right) => left.CompareTo(right) <= 0;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >=(PartitionId left, PartitionId right) => left.CompareTo(right) >= 0;

    /// <summary>Compares by topic ID, then by partition number.</summary>
    public int CompareTo(PartitionId other) => (Topic, Number).CompareTo((other.Topic, other.Number));

    /// <summary>Formats the ID as <c>topic/partition</c>.</summary>
    public override string ToString() => $"{Topic}/{Number}";
}
