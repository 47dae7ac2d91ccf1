using System.Collections.Immutable;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>
/// Measures how evenly a set of nodes is spread over zones. A node without a rack shares its zone with no other node. If such nodes formed
/// one zone, the first node to get a rack would attract a replica of every segment.
/// </summary>
internal sealed class ZoneSpread(ImmutableSortedDictionary<NodeId, NodeMetadata> nodes)
{
    /// <summary>The spread in a cluster without racks.</summary>
    public static ZoneSpread None { get; } = new(ImmutableSortedDictionary<NodeId, NodeMetadata>.Empty);

    /// <summary>Counts the other members of <paramref name="set"/> that are in the zone of <paramref name="node"/>.</summary>
    public int Neighbors(NodeId node, IEnumerable<NodeId> set) =>
        RackOf(node) is { } rack ? set.Count(other => other != node && RackOf(other) == rack) : 0;

    /// <summary>Counts the pairs of nodes that share a zone. Every move for the sake of zones lowers this number, so moves end.</summary>
    public int SharedPairs(IReadOnlyCollection<NodeId> set) => set.Sum(node => Neighbors(node, set)) / 2;

    /// <summary>True if the replicas are spread at least as evenly after one of them has moved.</summary>
    public bool IsKeptByMove(ReplicaSet replicas, NodeId from, NodeId to) =>
        Neighbors(to, replicas.Nodes.Remove(from)) <= Neighbors(from, replicas.Nodes);

    /// <summary>True if the set is spread more evenly after <paramref name="target"/> has replaced a member of its largest zone.</summary>
    public bool IsImprovedBy(IReadOnlyCollection<NodeId> set, NodeId target) =>
        !set.Contains(target) && set.Any(member => Neighbors(target, set) < Neighbors(member, set));

    /// <summary>True if an active node could improve the set's spread, whether or not that node is reachable now.</summary>
    public bool IsMisplaced(IReadOnlyCollection<NodeId> set) =>
        SharedPairs(set) > 0 && nodes.Values.Any(node => node.Status == NodeStatus.Alive && IsImprovedBy(set, node.Id));

    public string? RackOf(NodeId node) => nodes.GetValueOrDefault(node)?.Rack;
}
