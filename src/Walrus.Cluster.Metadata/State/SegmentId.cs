namespace Walrus.Cluster.Metadata;

/// <summary>Identifies a segment in the cluster. Never reused.</summary>
public readonly record struct SegmentId(PartitionId Partition, SegmentNumber Number)
{
    /// <summary>Formats the ID as <c>topic/partition/segment</c>.</summary>
    public override string ToString() => $"{Partition}/{Number}";
}
