using System.Collections.Immutable;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>
/// Deterministically chooses leaders and replicas for new segments. Stale input is harmless: the metadata state machine rejects invalid
/// placements, and later rollovers rebalance.
/// </summary>
public static class SegmentPlacement
{
    /// <summary>
    /// The allowed leader imbalance. A node can still be chosen to lead a new segment while it leads this many more open segments than the
    /// least loaded node.
    /// </summary>
    public const int LeadershipSlackSegments = 1;

    /// <summary>
    /// Places a new topic's partitions on the least loaded nodes. The replication factor is capped at the node count. Returns null if too
    /// few nodes are eligible.
    /// </summary>
    public static ImmutableArray<SegmentAssignment>? ForTopic(PlacementFacts facts, int partitions, int replicationFactor)
    {
        if (!facts.AreEnough(replicationFactor))
        {
            return null;
        }

        ImmutableArray<SegmentAssignment>.Builder placed = ImmutableArray.CreateBuilder<SegmentAssignment>(partitions);
        Dictionary<NodeIncarnation, int> inTopic = [];
        for (int i = 0; i < partitions; i++)
        {
            PlacementCandidate leader = facts.Leaders.MinBy(candidate =>
                (candidate.Leaderships, inTopic.GetValueOrDefault(candidate.Incarnation), candidate.Replicas));
            inTopic[leader.Incarnation] = inTopic.GetValueOrDefault(leader.Incarnation) + 1;
            SegmentAssignment assignment = new(leader.Incarnation, Around(facts, leader.Incarnation.Node, replicationFactor));
            placed.Add(assignment);
            facts = facts.With(assignment);
        }

        return placed.MoveToImmutable();
    }

    /// <summary>
    /// Chooses the next segment's leader and replicas after a rollover, or returns null if too few nodes are eligible. Leadership rotates
    /// in node ID order. A node is skipped if it leads more than <see cref="LeadershipSlackSegments"/> + 1 segments above the least
    /// loaded node. If <paramref name="keepsLeader"/> is true, the current leader stays if it is eligible.
    /// </summary>
    public static SegmentAssignment? AfterRollover(
        PlacementFacts facts, SegmentMetadata current, int replicationFactor, bool keepsLeader = false)
    {
        if (!facts.AreEnough(replicationFactor))
        {
            return null;
        }

        PlacementFacts others = facts.Without(current);
        if (keepsLeader && others.Leaders.Any(candidate => candidate.Incarnation == current.Leader))
        {
            return new SegmentAssignment(current.Leader, Around(others, current.Leader.Node, replicationFactor));
        }

        // The minimum load counts the segment being replaced, as in RolloverPolicy. Otherwise a leader with slightly less load than the
        // other nodes would keep the partition indefinitely.
        int bound = facts.Leaders.Min(candidate => candidate.Leaderships) + LeadershipSlackSegments + 1;
        PlacementCandidate leader = Rotation(others.Leaders, current.Leader.Node).First(candidate => candidate.Leaderships <= bound);
        return new SegmentAssignment(leader.Incarnation, Around(others, leader.Incarnation.Node, replicationFactor));
    }

    /// <summary>
    /// Places the next segment after a failover on the node with the fewest leaderships, which spreads a failed node's partitions evenly.
    /// Rollovers off an unhealthy node use it too. Returns null if too few nodes are eligible.
    /// </summary>
    public static SegmentAssignment? AfterFailover(PlacementFacts facts, SegmentMetadata current, int replicationFactor) =>
        OnLeastLoaded(facts, current, replicationFactor, static candidate => candidate.Leaderships);

    /// <summary>
    /// Chooses the replica set that repair should give a sealed segment. In order of preference, it uses the current replicas on eligible
    /// nodes, other eligible nodes, draining nodes, and the current replicas that are unreachable. Returns the current set if no eligible
    /// node has a replica to copy from. The replicas in <paramref name="returning"/> are kept although they are ineligible.
    /// </summary>
    public static ReplicaSet ForRepair(
        PlacementFacts facts, ReplicaSet present, int replicationFactor, IEnumerable<NodeId>? returning = null)
    {
        List<NodeId> kept = [.. present.Nodes.Where(node => facts.Candidates.Any(candidate => candidate.Incarnation.Node == node))];
        if (kept.Count == 0 || facts.AreDraining)
        {
            return present;
        }

        kept.AddRange(returning ?? []);
        IEnumerable<NodeId> draining = ReplicaSelector.DrainingAdditions(facts, kept).OrderByDescending(present.Contains);
        IEnumerable<NodeId> unreachable = present.Nodes.Except(kept).Where(facts.Away.Contains);
        IEnumerable<NodeId> further = ReplicaSelector.Additions(facts, kept).Concat(draining).Concat(unreachable);
        int missing = Math.Min(replicationFactor, NodeId.ReplicationFactorMax) - kept.Count;
        return ReplicaSet.TryCreate([.. kept, .. further.Take(missing)]) ?? present;
    }

    /// <summary>Like <see cref="AfterFailover"/>, with another measure of a node's load.</summary>
    internal static SegmentAssignment? OnLeastLoaded<TLoad>(
        PlacementFacts facts, SegmentMetadata current, int replicationFactor, Func<PlacementCandidate, TLoad> load)
    {
        if (!facts.AreEnough(replicationFactor))
        {
            return null;
        }

        PlacementFacts others = facts.Without(current);
        PlacementCandidate leader = Rotation(others.Leaders, current.Leader.Node).MinBy(load);
        return new SegmentAssignment(leader.Incarnation, Around(others, leader.Incarnation.Node, replicationFactor));
    }

    /// <summary>
    /// Places a segment on the nodes of a reassignment. Returns null while one of them cannot do its part, or if the topic has since been
    /// given more replicas.
    /// </summary>
    internal static SegmentAssignment? AsRequested(PlacementFacts facts, ImmutableArray<NodeId> nodes, int replicationFactor)
    {
        int usable = facts.Candidates.Count(one => nodes.Contains(one.Incarnation.Node) && facts.CanFollow(one, nodes[0]));
        return usable == nodes.Length && usable >= Math.Min(replicationFactor, facts.Reachable.Length + facts.Away.Length)
            && facts.Leaders.Where(one => one.Incarnation.Node == nodes[0]).ToArray() is [var leader]
            ? new SegmentAssignment(leader.Incarnation, ReplicaSet.Of(nodes.AsSpan()))
            : null;
    }

    /// <summary>True if a rollover that keeps the leader would spread the replicas over zones more evenly, on healthy nodes.</summary>
    internal static bool CanImproveSpread(PlacementFacts facts, SegmentMetadata current, int replicationFactor)
    {
        int sharedPairs = facts.Zones.SharedPairs(current.Replicas.Nodes);
        if (sharedPairs == 0 || AfterRollover(facts, current, replicationFactor, keepsLeader: true) is not { } next)
        {
            return false;
        }

        IEnumerable<PlacementCandidate> added =
            facts.Candidates.IntersectBy(next.Replicas.Nodes.Except(current.Replicas.Nodes), static one => one.Incarnation.Node);
        return next.Replicas.Count >= Math.Min(current.Replicas.Count, replicationFactor)
            && facts.Zones.SharedPairs(next.Replicas.Nodes) < sharedPairs
            && added.All(candidate => ReplicaSelector.AcceptsMoves(candidate) && facts.CanFollow(candidate, next.Leader.Node));
    }

    /// <summary>Selects the followers for a leader. Draining nodes take the places that would otherwise stay empty.</summary>
    private static ReplicaSet Around(PlacementFacts facts, NodeId leader, int replicationFactor)
    {
        int count = Math.Min(replicationFactor, NodeId.ReplicationFactorMax);
        List<NodeId> replicas = [leader, .. ReplicaSelector.Additions(facts, [leader], leader).Take(count - 1)];
        return ReplicaSet.Of([.. replicas, .. ReplicaSelector.DrainingAdditions(facts, replicas, leader).Take(count - replicas.Count)]);
    }

    /// <summary>Orders the candidates cyclically by ID, starting after <paramref name="node"/>.</summary>
    private static IEnumerable<PlacementCandidate> Rotation(IEnumerable<PlacementCandidate> candidates, NodeId node) =>
        candidates.Where(candidate => candidate.Incarnation.Node > node)
            .Concat(candidates.Where(candidate => candidate.Incarnation.Node <= node));
}
