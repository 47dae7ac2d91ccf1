using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Frontends.Kafka.Topics;

/// <summary>Chooses the nodes that metadata responses send clients to. Any node can forward a request to the real leader.</summary>
internal static class ClientRouting
{
    /// <summary>
    /// How long an isolated node redirects clients to one peer before it switches to the next. It rotates because it cannot tell whether an
    /// unreachable peer is down or still reachable for clients.
    /// </summary>
    private const int RotationSeconds = 3;

    /// <summary>The node to report as a partition's leader.</summary>
    public static NodeId LeaderOf(IClusterView view, PartitionMetadata partition, DateTimeOffset now)
    {
        if (view.IsCutOffFrom(partition))
        {
            return FindUnreachable(view, now);
        }

        // If the leader is unreachable from this node, report another live replica, which can forward requests. There may be no failover to
        // wait for, because the other nodes may still reach the leader.
        (SegmentMetadata last, NodeId own) = (partition.Last, view.Own.Node);
        if (view.IsLive(last.Leader.Node))
        {
            return last.Leader.Node;
        }

        return FindDetour(view, last) ?? last.Replicas.Nodes.FirstOrDefault(node => node != own && view.IsLive(node), own);
    }

    /// <summary>
    /// If this node's link to a segment's leader is broken, returns a node that reaches both. No failover will follow, and a client may
    /// never request metadata from another node.
    /// </summary>
    public static NodeId? FindDetour(IClusterView view, SegmentMetadata segment)
    {
        (ClusterHealth health, NodeId leader) = (view.Health, segment.Leader.Node);
        if (!health.IsLinkBroken(view.Own.Node, leader))
        {
            return null;
        }

        NodeId detour = segment.Replicas.Nodes.Concat(view.State.Nodes.Keys)
            .FirstOrDefault(node => view.IsLive(node) && !health.IsLinkBroken(node, leader));
        return detour.IsNone ? null : detour;
    }

    /// <summary>The node to report as the controller.</summary>
    public static NodeId ControllerOf(IClusterView view, DateTimeOffset now) =>
        view.HasMajority ? view.Own.Node : FindUnreachable(view, now);

    /// <summary>
    /// Chooses a peer to which an isolated node redirects its clients, because that peer may be part of the majority. Reporting "no leader"
    /// would not help: clients keep requesting metadata on the connection that they already have. A node with a disk fault chooses a
    /// peer without faults.
    /// </summary>
    public static NodeId FindUnreachable(IClusterView view, DateTimeOffset now)
    {
        ClusterHealth health = view.Health;
        Func<NodeId, bool> mayWork = health.HasDiskFault(view.Own.Node) ? node => !health.HasFault(node) : node => !view.IsLive(node);
        NodeMetadata[] nodes = [.. view.State.Nodes.Values.Where(node => node.Status != NodeStatus.Removed && mayWork(node.Id))];
        return nodes.Length == 0 ? view.Own.Node : nodes[now.ToUnixTimeSeconds() / RotationSeconds % nodes.Length].Id;
    }
}
