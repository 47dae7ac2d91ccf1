using Walrus.Storage.Format;
using Walrus.Storage.Inspection;

namespace Walrus.Storage.Repair;

/// <summary>
/// The planned contents of the repaired store. <paramref name="Topics"/> is ordered by partition ID. <paramref name="Takes"/> lists, for
/// each partition, the offset ranges to copy from the corrupt store.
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
