using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>The nodes from which a partition's next replicas are chosen, and how many of them.</summary>
/// <param name="Placement">The nodes and their load.</param>
/// <param name="Factor">The number of replicas.</param>
/// <param name="Requested">The finished reassignment that has narrowed the choice, or null.</param>
internal readonly record struct AllowedNodes(PlacementFacts Placement, int Factor, RequestedReplicas? Requested)
{
    /// <summary>Narrows the choice to a finished reassignment's nodes while all of them work, and the topic's factor fits them.</summary>
    public static AllowedNodes Of(LeaderContext cluster, LedPartition partition)
    {
        PlacementFacts all = cluster.Placement;
        int factor = partition.Settings.ReplicationFactor;
        if (cluster.State.Reassignments.GetValueOrDefault(partition.Id) is not { IsPending: false } requested)
        {
            return new AllowedNodes(all, factor, Requested: null);
        }

        NodeId own = partition.Segment.Leader.Node;
        PlacementCandidate[] working = [.. all.Candidates.Where(one => requested.Nodes.Contains(one.Incarnation.Node) && Works(one))];
        bool fitsFactor = requested.Nodes.Length == Math.Min(factor, all.Reachable.Length + all.Away.Length)
            || AwaitsLowerFactor(cluster.State, partition.Id, requested);
        bool areUsable = working.Length == requested.Nodes.Length && all.Leaders.Any(working.Contains);
        return fitsFactor && areUsable
            ? new AllowedNodes(all with { Candidates = [.. working], Draining = [], Away = [] }, working.Length, requested)
            : new AllowedNodes(all, factor, Requested: null);

        // A slow disk looks fast while it has nothing to write, so a partition returns to a node only after its recovery.
        bool Works(PlacementCandidate one) => all.CanFollow(one, own)
            && (one.Condition == NodeCondition.Healthy || partition.Segment.Replicas.Contains(one.Incarnation.Node));
    }

    /// <summary>True if the topic keeps its old factor only until its other partitions have followed.</summary>
    private static bool AwaitsLowerFactor(ClusterMetadata state, PartitionId id, RequestedReplicas requested) => requested.SetsFactor
        && state.Reassignments.Any(other => other.Key.Topic == id.Topic && other.Value is { IsPending: true, SetsFactor: true });
}
