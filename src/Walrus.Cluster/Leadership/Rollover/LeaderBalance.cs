using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>
/// Decides which leaderships a node gives up during one rollover check. It evens out the nodes' totals, and each topic with stable leaders.
/// Rotation changes the totals all the time, so any other partition moves only if they are also uneven without the rotating ones.
/// </summary>
/// <param name="state">The metadata.</param>
/// <param name="own">This node.</param>
/// <param name="open">The segments that this node leads.</param>
internal sealed class LeaderBalance(ClusterMetadata state, NodeId own, IReadOnlyList<OpenSegmentFacts> open)
{
    /// <summary>The tolerated difference to the least loaded node, which keeps leadership from oscillating.</summary>
    private const int ImbalanceMax = SegmentPlacement.LeadershipSlackSegments + 1;

    private readonly Dictionary<TopicId, Dictionary<NodeId, int>> _leadershipsByTopic = [];

    /// <summary>All moves wait, because moving only the other partitions would leave the stable ones unbalanced.</summary>
    private readonly bool _awaitsClients =
        open.Any(facts => facts.FollowsRestart && LedPartition.Find(state, facts) is { Kind: LeaderKind.Stable });

    /// <summary>Each node's leaderships without the rotating ones. Counted on first use, because most checks move nothing.</summary>
    private Dictionary<NodeId, int> FixedLeaderships => field ??= CountFixedLeaderships();

    /// <summary>Returns the next segment's placement, or null if the partition stays on this node.</summary>
    public SegmentAssignment? Next(LedPartition partition, PlacementFacts placement, AllowedNodes allowed)
    {
        if (_awaitsClients)
        {
            return null;
        }

        // Rotation already passes over overloaded nodes. A move would undo it, and the next node in turn would never lead.
        if (partition is { Kind: LeaderKind.Rotating, Segment.Origin.Change: LeaderChange.Rotation })
        {
            return null;
        }

        if (partition.Kind == LeaderKind.Stable && partition.Topic.Partitions.Length > ImbalanceMax && LeadsTooMany(placement, InTopic))
        {
            return MoveToLeast(InTopic, Total);
        }

        if (!LeadsTooMany(placement, Total) || (partition.Kind == LeaderKind.Coordinator && !HasTooManyCoordinators(placement)))
        {
            return null;
        }

        if (IsRotating(partition))
        {
            return MoveToLeast(Total, InTopic);
        }

        SegmentAssignment? other = LeadsTooMany(placement, Fixed) ? MoveToLeast(Fixed, InTopic) : null;
        return KeepsTopicEven(partition.Topic, other) ? other : null;

        static int Total(PlacementCandidate node) => node.Leaderships;

        int Fixed(PlacementCandidate node) => FixedLeaderships.GetValueOrDefault(node.Incarnation.Node);

        int InTopic(PlacementCandidate node) => LeadershipsOf(partition.Topic).GetValueOrDefault(node.Incarnation.Node);

        // After a reassignment, the least loaded of the allowed nodes may be no better than this one.
        SegmentAssignment? MoveToLeast(Func<PlacementCandidate, int> load, Func<PlacementCandidate, int> tieBreak)
        {
            SegmentAssignment? next =
                SegmentPlacement.OnLeastLoaded(allowed.Placement, partition.Segment, allowed.Factor, node => (load(node), tieBreak(node)));
            return next is not null && load(Find(placement, next.Leader.Node)) + 1 < load(Find(placement, own)) ? next : null;
        }
    }

    /// <summary>Counts a planned rollover of this node, whatever its reason.</summary>
    public void Add(LedPartition partition, RolloverDecision planned)
    {
        NodeId next = planned.Next.Leader.Node;
        Change(LeadershipsOf(partition.Topic), own, -1);
        Change(LeadershipsOf(partition.Topic), next, 1);
        Change(FixedLeaderships, own, IsRotating(partition) ? 0 : -1);
        Change(FixedLeaderships, next, planned.Origin.Rotates ? 0 : 1);

        static void Change(Dictionary<NodeId, int> counts, NodeId node, int change) =>
            counts[node] = counts.GetValueOrDefault(node) + change;
    }

    private static PlacementCandidate Find(PlacementFacts placement, NodeId node) =>
        placement.Candidates.First(candidate => candidate.Incarnation.Node == node);

    private static Dictionary<NodeId, int> CountLeaders(IEnumerable<PartitionMetadata> partitions) =>
        partitions.CountBy(static partition => partition.Last.Leader.Node).ToDictionary();

    private Dictionary<NodeId, int> LeadershipsOf(TopicMetadata topic) =>
        _leadershipsByTopic.GetValueOrDefault(topic.Id) ?? (_leadershipsByTopic[topic.Id] = CountLeaders(topic.Partitions));

    /// <summary>An idle partition does not count, because it would fill another node's share.</summary>
    private static bool IsRotating(LedPartition partition) => partition.Kind == LeaderKind.Rotating && partition.Segment.Origin.Rotates;

    private Dictionary<NodeId, int> CountFixedLeaderships()
    {
        Dictionary<NodeId, int> counts =
            CountLeaders(state.Partitions().Select(static one => one.Partition).Where(static partition => !partition.Last.Origin.Rotates));

        // This node knows its clients better than the flags do.
        foreach (LedPartition partition in open.Select(facts => LedPartition.Find(state, facts)).OfType<LedPartition>())
        {
            int correction = (partition.Segment.Origin.Rotates ? 1 : 0) - (IsRotating(partition) ? 1 : 0);
            counts[own] = counts.GetValueOrDefault(own) + correction;
        }

        return counts;
    }

    /// <summary>A move for the totals must not make a topic less even. Otherwise the two goals could undo each other's moves.</summary>
    private bool KeepsTopicEven(TopicMetadata topic, SegmentAssignment? next) =>
        next is not null && LeadershipsOf(topic).GetValueOrDefault(next.Leader.Node) < LeadershipsOf(topic)[own];

    private bool LeadsTooMany(PlacementFacts placement, Func<PlacementCandidate, int> leaderships)
    {
        int led = leaderships(Find(placement, own));
        return led > placement.Leaders.Min(leaderships) + ImbalanceMax && led > FairShare(placement, leaderships);
    }

    /// <summary>
    /// Returns the leaderships that this node keeps. Nodes decide at the same time, so if each drew level with the least loaded node, they
    /// would overload it together. The shares add up to the total: the lowest node IDs take the remainder.
    /// </summary>
    private int FairShare(PlacementFacts placement, Func<PlacementCandidate, int> leaderships)
    {
        PlacementCandidate[] leaders = [.. placement.Leaders];
        (int share, int remainder) = Math.DivRem(leaders.Sum(leaderships), leaders.Length);
        return share + (leaders.Count(leader => leader.Incarnation.Node.Value < own.Value) < remainder ? 1 : 0);
    }

    /// <summary>
    /// Moving a coordinator makes some clients rejoin their groups, so evenly spread coordinators stay. With two more than another node,
    /// this node would have to return every partition that rotates to it.
    /// </summary>
    private bool HasTooManyCoordinators(PlacementFacts placement)
    {
        Dictionary<NodeId, int> counts =
            CountLeaders(state.Topics.Values.Where(static topic => topic.IsInternal).SelectMany(static topic => topic.Partitions));
        return counts[own] > placement.Leaders.Min(candidate => counts.GetValueOrDefault(candidate.Incarnation.Node)) + 1;
    }
}
