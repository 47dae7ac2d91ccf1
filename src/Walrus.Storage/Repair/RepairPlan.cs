using Walrus.Storage.Format;
using Walrus.Storage.Inspection;

namespace Walrus.Storage.Repair;

/// <summary>
/// The contents of the repaired store. <paramref name="Topics"/> is ordered by partition id. <paramref name="Takes"/> gives each
/// partition's source ranges.
/// </summary>
internal sealed record RepairPlan(
    IReadOnlyList<CheckpointTopic> Topics,
    IReadOnlyDictionary<PartitionId, IReadOnlyList<Take>> Takes,
    IReadOnlyDictionary<ValueName, ReadOnlyMemory<byte>> Values,
    IReadOnlyList<RepairedTopic> Report,
    PartitionId NextPartition)
{
    public IEnumerable<CheckpointPartition> Partitions => Topics.SelectMany(topic => topic.Partitions);
}
