namespace Walrus.Cluster;

/// <summary>
/// Decides which leaderships a node gives up during one rollover check. It evens out the nodes' totals, and each topic that Kafka clients
/// use. No move makes a topic less even, so the two goals cannot undo each other's moves.
/// </summary>
/// <param name="state">The metadata.</param>
/// <param name="own">This node.</param>
/// <param name="leadsRotatingPartition">True if this node leads a partition whose leadership rotates at each rollover.</param>
internal sealed class LeaderBalance(ClusterMetadata state, NodeId own, bool leadsRotatingPartition)
{
    /// <summary>The tolerated difference to the least loaded node, which keeps leadership from oscillating.</summary>
    private const int ImbalanceMax = Limits.LeadershipSlackSegments + 1;

    private readonly Dictionary<TopicId, Dictionary<NodeId, int>> _leadershipsByTopic = [];

    /// <summary>Returns the next segment's placement, or null if the partition stays on this node.</summary>
    public SegmentAssignment? Next(OpenSegmentFacts open, SegmentMetadata segment, PlacementFacts placement, int replicationFactor)
    {
        TopicMetadata topic = state.FindTopic(open.Partition.Topic)!;

        // Older releases balance only the totals, and would undo these moves.
        bool considersTopics = state.Level >= FormatLevel.Four;
        if (considersTopics && open.HasKafkaClients && !topic.IsInternal && topic.Partitions.Length > ImbalanceMax
            && LeadsTooMany(placement, InTopic, ImbalanceMax))
        {
            return SegmentPlacement.OnLeastLoaded(placement, segment, replicationFactor, node => (InTopic(node), node.Leaderships));
        }

        // Rotation causes small differences all the time. The rotating partitions correct them, because a move pauses Kafka clients.
        int tolerated = considersTopics && open.HasKafkaClients && leadsRotatingPartition ? 2 * ImbalanceMax : ImbalanceMax;
        if (!LeadsTooMany(placement, static node => node.Leaderships, tolerated)
            || (topic.IsInternal && !HasTooManyCoordinators(placement)))
        {
            return null;
        }

        if (!considersTopics)
        {
            return SegmentPlacement.AfterFailover(placement, segment, replicationFactor);
        }

        SegmentAssignment? next =
            SegmentPlacement.OnLeastLoaded(placement, segment, replicationFactor, node => (node.Leaderships, InTopic(node)));
        return next is not null && LeadershipsOf(topic).GetValueOrDefault(next.Leader.Node) < LeadershipsOf(topic)[own] ? next : null;

        int InTopic(PlacementCandidate node) => LeadershipsOf(topic).GetValueOrDefault(node.Incarnation.Node);
    }

    /// <summary>Counts a planned rollover of this node, whatever its reason.</summary>
    public void Add(RolloverDecision planned)
    {
        Dictionary<NodeId, int> leaderships = LeadershipsOf(state.FindTopic(planned.Partition.Topic)!);
        leaderships[own]--;
        leaderships[planned.Next.Leader.Node] = leaderships.GetValueOrDefault(planned.Next.Leader.Node) + 1;
    }

    private static Dictionary<NodeId, int> CountLeaders(IEnumerable<PartitionMetadata> partitions) =>
        partitions.CountBy(static partition => partition.Last.Leader.Node).ToDictionary();

    private Dictionary<NodeId, int> LeadershipsOf(TopicMetadata topic) =>
        _leadershipsByTopic.GetValueOrDefault(topic.Id) ?? (_leadershipsByTopic[topic.Id] = CountLeaders(topic.Partitions));

    private bool LeadsTooMany(PlacementFacts placement, Func<PlacementCandidate, int> leaderships, int tolerated)
    {
        int led = leaderships(placement.Candidates.First(node => node.Incarnation.Node == own));
        return led > placement.Leaders.Min(leaderships) + tolerated && led > FairShare(placement, leaderships);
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
