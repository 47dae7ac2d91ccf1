using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// Checks replica moves. A node that is added to a replica set must already have the whole segment, because the old replicas may be deleted
/// at once. A replica that has since been marked as corrupt is exempt, because its node replaces it.
/// </summary>
internal static class MoveOracle
{
    /// <summary>Checks the running nodes that were added to a replica set since the last check.</summary>
    public static void Look(MetadataOracle metadata, IReadOnlyDictionary<int, SimNode> up)
    {
        while (metadata.Moves.TryDequeue(out ReplicasChanged? move))
        {
            foreach (NodeId named in move.After.Nodes.Except(move.Before.Nodes))
            {
                SegmentId id = new(move.Partition, move.Segment);
                if (metadata.Newest.FindPartition(id.Partition)?.Find(id.Number) is { SealedEnd: { } end } segment
                    && segment.Replicas.Contains(named) && end > segment.Base
                    && up.GetValueOrDefault((int)named.Value) is { HasEntered: true } node && !node.Data.Segments.Damaged.Contains(id)
                    && (node.Data.Segments.Find(id) is not { } extent || extent.End < end))
                {
                    throw new ClusterViolationException(
                        "NamedNodesHaveCopies",
                        $"{id} ends at {end} and is assigned to node {named}, which has only {node.Data.Segments.Find(id)}.");
                }
            }
        }
    }
}
