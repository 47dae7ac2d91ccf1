using System.Collections.Immutable;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>
/// Plans reassignments of sealed segments that are under-replicated, stored on draining or removed nodes, not on the nodes that an operator
/// has assigned, or not spread over zones.
/// </summary>
public static class RepairPolicy
{
    /// <summary>Keeps a plan short, because the repair of a newly lost replica waits for the next plan.</summary>
    private const int OptionalMovesMax = 32;

    /// <summary>Plans reassignments, oldest topics first, accounting for the load that each adds.</summary>
    /// <param name="state">The metadata.</param>
    /// <param name="silence">How long a node has been unreachable, or zero.</param>
    /// <param name="awayMax">The grace period before an unreachable node's replicas are replaced.</param>
    /// <param name="movesMax">The maximum number of reassignments.</param>
    /// <param name="isFull">Identifies nodes with full disks, which are chosen last.</param>
    /// <param name="health">Null if no node has a fault.</param>
    public static ImmutableArray<ReplicaMove> Decide(
        ClusterMetadata state,
        Func<NodeId, TimeSpan> silence,
        TimeSpan awayMax,
        int movesMax,
        Func<NodeId, bool>? isFull = null,
        ClusterHealth? health = null)
    {
        PlacementFacts facts = PlacementFacts.Uncounted(state, node => silence(node) == TimeSpan.Zero, isFull);
        Nodes nodes = new(facts.Considering(health ?? ClusterHealth.AllHealthy), state, silence, awayMax);
        ImmutableArray<ReplicaMove> repairs =
            Plan(state, nodes, movesMax, static _ => true, (present, factor) => Wanted(nodes, present, factor));
        HashSet<SegmentId> repaired = [.. repairs.Select(static move => move.Segment)];
        IEnumerable<ReplicaMove> assigned = PlanAssigned(state, nodes).Where(move => !repaired.Contains(move.Segment));
        repairs = repairs.AddRange(assigned.Take(Math.Min(movesMax - repairs.Length, OptionalMovesMax)));
        if (repairs.Length >= movesMax || state.Nodes.Values.All(static node => node.Rack is null))
        {
            return repairs;
        }

        // The operator has chosen a reassigned partition's nodes.
        int spreadsMax = Math.Min(movesMax - repairs.Length, OptionalMovesMax);
        return repairs.AddRange(Plan(state, nodes, spreadsMax, id => !state.Reassignments.ContainsKey(id), SpreadUnlessRepaired));

        ReplicaSet SpreadUnlessRepaired(ReplicaSet present, int factor) =>
            Wanted(nodes, present, factor).Equals(present) ? ReplicaSelector.Spread(nodes.Facts, present) : present;
    }

    /// <summary>Moves sealed segments to their partition's assigned nodes, while all of those can store them.</summary>
    private static IEnumerable<ReplicaMove> PlanAssigned(ClusterMetadata state, Nodes nodes)
    {
        foreach (PartitionId id in state.Reassignments.Keys)
        {
            if (ReassignmentProgress.FindAssigned(state, id) is not { } assigned || !assigned.Nodes.All(nodes.CanReceive))
            {
                continue;
            }

            // An assignment from when the cluster was smaller must not take a draining node's replicas, which the factor needs.
            int factor = state.SettingsOf(state.Topics[id.Topic]).ReplicationFactor;
            if (assigned.Count < Math.Min(factor, PartitionReplicas.MembersOf(state)))
            {
                continue;
            }

            foreach (SegmentMetadata segment in state.FindPartition(id)!.Segments)
            {
                if (ReassignmentProgress.IsMisplaced(segment, assigned) && segment.Replicas.Nodes.Any(nodes.Answers))
                {
                    ReplicaSet next = StepTowards(assigned, segment.Replicas, nodes);
                    yield return new ReplicaMove(new SegmentId(id, segment.Number), segment.SealedEnd!.Value, segment.Replicas, next);
                }
            }
        }
    }

    /// <summary>Successive replica sets must overlap, so a segment that has none of the assigned nodes first gets one of them.</summary>
    private static ReplicaSet StepTowards(ReplicaSet assigned, ReplicaSet present, Nodes nodes)
    {
        if (present.Overlaps(assigned))
        {
            return assigned;
        }

        IEnumerable<NodeId> kept = present.Nodes.Where(node => nodes.Answers(node) || nodes.IsAway(node)).OrderByDescending(nodes.Answers);
        return ReplicaSet.Of([assigned.Nodes[0], .. kept.Take(NodeId.ReplicationFactorMax - 1)]);
    }

    private static ImmutableArray<ReplicaMove> Plan(
        ClusterMetadata state, Nodes nodes, int movesMax, Func<PartitionId, bool> mayMove, Func<ReplicaSet, int, ReplicaSet> chooseReplicas)
    {
        ImmutableArray<ReplicaMove>.Builder moves = ImmutableArray.CreateBuilder<ReplicaMove>();
        HashSet<(ReplicaSet Replicas, int Factor)> sound = [];
        int factor = 0;
        foreach ((PartitionId id, TopicMetadata topic, PartitionMetadata partition) in state.Partitions())
        {
            if (id.Number.Value == 0)
            {
                factor = state.SettingsOf(topic).ReplicationFactor;
            }

            foreach (SegmentMetadata segment in mayMove(id) ? partition.Segments : [])
            {
                if (segment.SealedEnd is not { } end || segment.IsSlot || segment.IsRemote || sound.Contains((segment.Replicas, factor)))
                {
                    continue; // Most segments share a few replica sets, so check each set once.
                }

                ReplicaSet wanted = chooseReplicas(segment.Replicas, factor);
                if (wanted.Equals(segment.Replicas))
                {
                    sound.Add((segment.Replicas, factor));
                    continue;
                }

                moves.Add(new ReplicaMove(new SegmentId(id, segment.Number), end, segment.Replicas, wanted));
                nodes.Facts = nodes.Facts.With(new SegmentAssignment(NodeIncarnation.None, wanted));
                if (moves.Count >= movesMax)
                {
                    return moves.ToImmutable();
                }
            }
        }

        return moves.ToImmutable();
    }

    /// <summary>
    /// Returns the replica set that a sealed segment should have. If its only reachable replica is on a node that is leaving the cluster,
    /// that replica stays as the copy source and is dropped by a later reassignment.
    /// </summary>
    private static ReplicaSet Wanted(Nodes nodes, ReplicaSet present, int factor)
    {
        if (nodes.AreDraining)
        {
            return present;
        }

        NodeId[] away = [.. present.Nodes.Where(nodes.IsAway)];
        NodeId[] answering = [.. present.Nodes.Where(nodes.IsCandidate)];
        if (answering.Length == 0)
        {
            int count = Math.Min(factor, NodeId.ReplicationFactorMax - present.Count);
            NodeId[] joined = [.. present.Nodes, .. ReplicaSelector.Additions(nodes.Facts, away).Take(count)];
            return present.Nodes.Any(nodes.Answers) ? ReplicaSet.TryCreate(joined) ?? present : present;
        }

        if (away.Length + answering.Length == present.Count
            && present.Count >= Math.Min(factor, nodes.ReachableCount + away.Length))
        {
            return present;
        }

        // A replica whose node is expected to return soon is kept, and still counts towards the replication factor.
        return SegmentPlacement.ForRepair(nodes.Facts, present, factor, away);
    }

    private sealed class Nodes(PlacementFacts facts, ClusterMetadata state, Func<NodeId, TimeSpan> silence, TimeSpan awayMax)
    {
        private readonly HashSet<NodeId> _candidates = [.. facts.Candidates.Select(candidate => candidate.Incarnation.Node)];

        /// <summary>Counts the load on first use, because most checks find nothing to place.</summary>
        public PlacementFacts Facts { get => field ??= facts.WithLoadOf(state); set; }

        public bool AreDraining => facts.AreDraining;

        public int ReachableCount => _candidates.Count + facts.Draining.Length;

        /// <summary>True for an active, reachable node.</summary>
        public bool IsCandidate(NodeId node) => _candidates.Contains(node);

        public bool CanReceive(NodeId node) =>
            facts.Candidates.Any(one => one.Incarnation.Node == node && !one.IsFull) && facts.Health.IsHealthy(node);

        /// <summary>
        /// True for a node that is expected back, so that its replicas are not replaced yet: it has been unreachable for less than the
        /// grace period, or is rejoining after a disk loss.
        /// </summary>
        public bool IsAway(NodeId node) =>
            !IsCandidate(node) && silence(node) is var silent && silent < awayMax && state.FindNode(node)?.Status switch
        {
            NodeStatus.Alive => silent > TimeSpan.Zero,
            NodeStatus.Joining => true,
            _ => false,
        };

        /// <summary>True for any reachable node that was not removed.</summary>
        public bool Answers(NodeId node) => state.FindNode(node) is { Status: not NodeStatus.Removed } && silence(node) == TimeSpan.Zero;
    }
}

/// <summary>
/// A planned reassignment of a sealed segment from the replicas <paramref name="Expected"/> to <paramref name="Wanted"/>.
/// </summary>
public sealed record ReplicaMove(SegmentId Segment, Offset SealedEnd, ReplicaSet Expected, ReplicaSet Wanted);
