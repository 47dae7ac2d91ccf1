using System.Collections.Immutable;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>
/// An immutable snapshot of the health of all nodes. Failover, rollover, placement, Raft leadership and the status commands all read it.
/// A reachable node that has sent no report yet counts as healthy.
/// </summary>
public sealed record ClusterHealth
{
    /// <summary>A cluster without known faults.</summary>
    public static ClusterHealth AllHealthy { get; } = new();

    /// <summary>The nodes that are not healthy.</summary>
    public ImmutableSortedDictionary<NodeId, NodeCondition> Conditions { get; init; } =
        ImmutableSortedDictionary<NodeId, NodeCondition>.Empty;

    /// <summary>The links between running nodes that are down in at least one direction, in order of node IDs.</summary>
    public ImmutableArray<NodeLink> BrokenLinks { get; init; } = [];

    /// <summary>The disks of the nodes that have reported recently.</summary>
    public ImmutableSortedDictionary<NodeId, DiskHealth> Disks { get; init; } = ImmutableSortedDictionary<NodeId, DiskHealth>.Empty;

    /// <summary>How long a write waits for the disks of the fastest majority of the nodes.</summary>
    public TimeSpan MajorityDiskDelay { get; init; }

    /// <summary>The nodes that have announced a graceful stop, in order of their IDs.</summary>
    internal ImmutableArray<NodeId> Stopping { get; init; } = [];

    /// <summary>True if all nodes and links are healthy. No node then has stale metadata for long, or redirects its clients.</summary>
    internal bool IsAllHealthy => Conditions.IsEmpty && BrokenLinks.IsEmpty;

    /// <summary>Returns a node's condition.</summary>
    public NodeCondition ConditionOf(NodeId node) => Conditions.GetValueOrDefault(node);

    /// <summary>True if the node may get new leaderships and replicas.</summary>
    public bool IsHealthy(NodeId node) => ConditionOf(node) == NodeCondition.Healthy;

    /// <summary>True if the node has a fault now, so that it should lose its leaderships. False while it is recovering.</summary>
    public bool HasFault(NodeId node) => ConditionOf(node) > NodeCondition.Recovering;

    /// <summary>True if the node's disk is slow or hung.</summary>
    public bool HasDiskFault(NodeId node) => ConditionOf(node) is NodeCondition.DiskSlow or NodeCondition.DiskHung;

    /// <summary>True if two running nodes cannot reach each other.</summary>
    public bool IsLinkBroken(NodeId one, NodeId other) => BrokenLinks.Contains(NodeLink.Between(one, other));

    /// <summary>Returns the nodes with which a node has a broken link.</summary>
    public IEnumerable<NodeId> LostPeersOf(NodeId node) => BrokenLinks.Where(link => link.Contains(node)).Select(link => link.PeerOf(node));

    /// <summary>Returns a node's disk space, or null if it is unknown.</summary>
    public DiskSpace? DiskOf(NodeId node) => Disks.GetValueOrDefault(node).Space;

    /// <summary>True if the snapshots differ in their disk measurements at most.</summary>
    internal bool HasSameFaults(ClusterHealth other) =>
        Conditions.SequenceEqual(other.Conditions) && BrokenLinks.SequenceEqual(other.BrokenLinks)
        && Stopping.SequenceEqual(other.Stopping);
}

/// <summary>A node's measurements of its disk.</summary>
/// <param name="Delay">How long a write waits for the disk.</param>
/// <param name="Space">Null if unknown.</param>
/// <param name="IsFull">Whether the node rejects appends for lack of space at the moment.</param>
public readonly record struct DiskHealth(TimeSpan Delay, DiskSpace? Space, bool IsFull = false);
