using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>Decides which partitions a node can still serve when it loses its peers.</summary>
internal static class Reachability
{
    /// <summary>True if the node is reachable from here, has no fault, is not recovering from one, and has disk space now.</summary>
    public static bool IsHealthy(this IClusterView view, NodeId node) =>
        view.IsLive(node) && view.Health.IsHealthy(node) && !view.Health.Disks.GetValueOrDefault(node).IsFull;

    /// <summary>The error text for a request that is rejected because of <see cref="IsCutOffFrom"/>.</summary>
    public const string CutOffReason = "this node cannot reach a majority of the cluster; retry on another node";

    /// <summary>True if every member of the cluster is reachable from this node.</summary>
    public static bool ReachesAllNodes(this IClusterView view) =>
        view.State.Nodes.Values.All(node => node.Status == NodeStatus.Removed || view.IsLive(node.Id));

    /// <summary>
    /// True if this node cannot serve writes to the partition. It reaches neither the leader plus enough replicas to acknowledge a write,
    /// nor the cluster majority that a failover needs. The other nodes may already have chosen a new leader, so clients should retry on
    /// those nodes. That is also the case for a leader with a disk fault, which learns of its failover late or never.
    /// </summary>
    public static bool IsCutOffFrom(this IClusterView view, PartitionMetadata partition)
    {
        SegmentMetadata last = partition.Last;
        if (view.Health.HasDiskFault(view.Own.Node) && IsBeingReplaced(view, last))
        {
            return true;
        }

        bool isWritable = last.Status == SegmentStatus.Open && view.ReachesAckQuorum(last) && view.IsLive(last.Leader.Node);
        return !isWritable && !view.HasMajority;
    }

    /// <summary>True if this node's own disk is hung.</summary>
    public static bool HasHungDisk(this IClusterView view) => view.Health.ConditionOf(view.Own.Node) == NodeCondition.DiskHung;

    /// <summary>True if this node reaches enough of a segment's replicas to acknowledge a write.</summary>
    public static bool ReachesAckQuorum(this IClusterView view, SegmentMetadata segment)
    {
        int live = 0;
        foreach (NodeId node in segment.Replicas.Nodes)
        {
            live += view.IsLive(node) ? 1 : 0;
        }

        return live >= segment.Replicas.AckQuorum;
    }

    private static bool IsBeingReplaced(IClusterView view, SegmentMetadata segment) =>
        segment.Leader.Node == view.Own.Node
        && (!view.HasMajority || segment.Replicas.Nodes.Count(node => !view.Health.HasFault(node)) >= segment.Replicas.AckQuorum);
}
