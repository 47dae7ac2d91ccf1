using Walrus.Storage.Format;
using Walrus.Storage.Inspection;

namespace Walrus.Storage.Repair;

/// <summary>What the new store is to hold.</summary>
/// <param name="Topics">In the order of their partitions' numbers, in which packs are written.</param>
/// <param name="Takes">Where the entries of each partition come from, in order.</param>
/// <param name="Values">The durable values, as they are.</param>
/// <param name="Report">What becomes of the old topics.</param>
/// <param name="NextPartition">The first number that is free.</param>
internal sealed record RepairPlan(
    IReadOnlyList<CheckpointTopic> Topics,
    IReadOnlyDictionary<PartitionId, IReadOnlyList<Take>> Takes,
    IReadOnlyDictionary<ValueName, ReadOnlyMemory<byte>> Values,
    IReadOnlyList<RepairedTopic> Report,
    PartitionId NextPartition)
{
    public IEnumerable<CheckpointPartition> Partitions => Topics.SelectMany(topic => topic.Partitions);
}
