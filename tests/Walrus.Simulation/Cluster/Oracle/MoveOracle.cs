using Walrus.Cluster;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// Watches copies move: a node that the metadata names anew has the whole segment already, for those that had it may be gone the next
/// moment. One whose copy was damaged since is excused: it knows, and has it replaced.
/// </summary>
internal static class MoveOracle
{
    /// <summary>Looks at those who are to have it since the last look, where they can be looked at.</summary>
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
                        $"{id} ends at {end} and is said to be at node {named}, which has {node.Data.Segments.Find(id)}.");
                }
            }
        }
    }
}
