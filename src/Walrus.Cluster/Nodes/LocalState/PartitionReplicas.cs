using System.Runtime.CompilerServices;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>A partition's replicas in Kafka's terms, derived from all of its retained segments.</summary>
/// <param name="All">As many nodes as the replication factor, with the leader first, and then those that a reassignment is
/// still emptying or waiting for.</param>
/// <param name="InSync">As many of them as the segment with the fewest reachable, complete replicas has.</param>
internal sealed record PartitionReplicas(NodeId[] All, NodeId[] InSync)
{
    /// <summary>Thousands of segments share a few replica sets, and a partition's metadata rarely changes.</summary>
    private static readonly ConditionalWeakTable<PartitionMetadata, ReplicaSet[]> DistinctSets = [];

    /// <summary>The number of nodes that can hold replicas, reachable or not.</summary>
    public static int MembersOf(ClusterMetadata state) =>
        Math.Max(1, state.Nodes.Values.Count(static node => node.Status is NodeStatus.Alive or NodeStatus.Draining));

    /// <summary>A topic's replication factor, capped by the number of nodes.</summary>
    public static int FactorOf(ClusterMetadata state, TopicMetadata topic) =>
        Math.Min(state.SettingsOf(topic).ReplicationFactor, MembersOf(state));

    /// <summary>
    /// True if the leader is down, and too few replicas are reachable for a failover. A node without a majority cannot tell, and neither
    /// can one that knows that only its own link to the leader is broken.
    /// </summary>
    public static bool IsOffline(IClusterView view, PartitionMetadata partition)
    {
        SegmentMetadata last = partition.Last;
        return !view.IsLive(last.Leader.Node) && last.Replicas.Nodes.Count(view.IsLive) < last.Replicas.SealQuorum
            && view.HasMajority && !view.Health.IsLinkBroken(view.Own.Node, last.Leader.Node);
    }

    /// <summary>True if the leader, or a majority of the replicas, is unreachable from this node.</summary>
    public static bool NeedsFailover(IClusterView view, PartitionMetadata partition)
    {
        SegmentMetadata last = partition.Last;
        return !view.IsLive(last.Leader.Node) || last.Replicas.Nodes.Count(view.IsLive) < last.Replicas.AckQuorum;
    }

    /// <summary>Describes a partition.</summary>
    /// <param name="state">The metadata.</param>
    /// <param name="id">A partition of <paramref name="state"/>.</param>
    /// <param name="factor">The result of <see cref="FactorOf"/>.</param>
    /// <param name="leader">The node that clients are sent to. Null if the partition is offline.</param>
    /// <param name="isLive">Identifies reachable nodes.</param>
    /// <param name="incomplete">The partition's replicas that are reported as missing, incomplete, corrupt or lagging.</param>
    public static PartitionReplicas Of(
        ClusterMetadata state,
        PartitionId id,
        int factor,
        NodeId? leader,
        Func<NodeId, bool> isLive,
        IEnumerable<(SegmentNumber Segment, NodeId Node)> incomplete)
    {
        PartitionMetadata partition = state.FindPartition(id)!;
        SegmentMetadata open = partition.Last;

        // A Metadata response describes thousands of partitions, and nearly all of them are healthy.
        if (leader is { } first && open.Replicas.Count == factor && open.Replicas.Contains(first) && !incomplete.Any()
            && !state.Reassignments.ContainsKey(id) && IsFullyReplicated(partition, factor, isLive))
        {
            NodeId[] healthy = [first, .. open.Replicas.Nodes.Remove(first)];
            return new PartitionReplicas(healthy, healthy);
        }

        RequestedReplicas? reassignment = state.Reassignments.GetValueOrDefault(id);
        IEnumerable<NodeId> requested = reassignment?.Nodes.Where(open.Replicas.Contains) ?? [];
        IEnumerable<NodeId> current =
            requested.Prepend(leader ?? open.Leader.Node).Concat(open.Replicas.Nodes).Concat(Absent()).Distinct().Take(factor);
        ReplicaSet[] moving = [.. ReassignmentProgress.FindMisplaced(state, id).Select(static segment => segment.Replicas).Distinct()];
        IEnumerable<NodeId> leaving = moving.SelectMany(static set => set.Nodes);
        IEnumerable<NodeId> adding = reassignment is { IsPending: true } ? reassignment.Nodes : [];
        NodeId[] all = [.. current.Union(leaving).Union(adding)];

        IEnumerable<NodeId[]> holders = SetsOf(partition).Select(set => set.Nodes.Where(isLive).ToArray()).Concat(
            from lacking in incomplete.GroupBy(static replica => replica.Segment, static replica => replica.Node)
            let segment = partition.Find(lacking.Key)
            where segment is not null && HasLocalRecords(segment)
            select segment.Replicas.Nodes.Where(isLive).Except(lacking).ToArray());

        // Kafka ends a reassignment when the added replicas are in sync, so an empty segment counts while it still has to move.
        holders = holders.Concat(moving.Select(static set => set.Nodes.ToArray()));
        NodeId[] fewest = holders.MinBy(static nodes => nodes.Length)!;
        IEnumerable<NodeId> inSync = all.Where(node => node == leader || Follows(node))
            .OrderBy(node => node == leader ? 0 : fewest.Contains(node) ? 1 : 2)
            .Take(fewest.Length);
        return new PartitionReplicas(all, [.. all.Intersect(inSync)]);

        bool Follows(NodeId node) => isLive(node) && open.Replicas.Contains(node) && !incomplete.Contains((open.Number, node));

        // A segment that opened while nodes were down has fewer replicas than the factor.
        IEnumerable<NodeId> Absent() => open.Replicas.Count >= factor ? [] : state.Nodes.Values
            .Where(static node => node.Status is NodeStatus.Alive or NodeStatus.Draining).Select(static node => node.Id).OrderBy(isLive);
    }

    private static bool IsFullyReplicated(PartitionMetadata partition, int factor, Func<NodeId, bool> isLive) =>
        Array.TrueForAll(SetsOf(partition), set => set.Count >= factor && set.Nodes.All(isLive));

    private static bool HasLocalRecords(SegmentMetadata segment) => !segment.IsSealed || (segment.SealedLength > 0 && !segment.IsRemote);

    private static ReplicaSet[] SetsOf(PartitionMetadata partition) => partition.Segments.Count == 1
        ? [partition.Last.Replicas]
        : DistinctSets.GetValue(
            partition, static all => [.. all.Segments.Where(HasLocalRecords).Select(static segment => segment.Replicas).Distinct()]);
}
