namespace Walrus.Cluster;

/// <summary>A group as the log says it. Partitions of which the log says nothing are at their start.</summary>
/// <param name="Created">When it was made.</param>
internal sealed record GroupState(HandOutStamp Created)
{
    /// <summary>Partitions of which the log says something.</summary>
    public Dictionary<PartitionNumber, GroupProgress> Partitions { get; private init; } = [];

    /// <summary>How far it is in a partition.</summary>
    public GroupProgress Of(PartitionNumber partition) =>
        Partitions.TryGetValue(partition, out GroupProgress? progress) ? progress : new GroupProgress(Created, new AckedOffsets(Offset.Zero));

    /// <summary>One of its own that changes alone.</summary>
    public GroupState Copy() => this with { Partitions = Partitions.ToDictionary(static part => part.Key, static part => part.Value with { Acked = part.Value.Acked.Copy() }) };
}

/// <summary>How far a group is in one partition, as the log says it.</summary>
/// <param name="Era">When it was put where it began.</param>
/// <param name="Acked">What it has done with.</param>
internal sealed record GroupProgress(HandOutStamp Era, AckedOffsets Acked)
{
    /// <summary>
    /// The last segment that the partition had when it came so far, see <see cref="PartitionMetadata.CutBelow"/>; 0 when it was not recorded.
    /// </summary>
    public SegmentNumber Newest { get; set; }
}
