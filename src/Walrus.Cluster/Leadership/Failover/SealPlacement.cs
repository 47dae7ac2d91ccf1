using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>
/// Chooses the leader and replicas of the segment that opens after a failover. Caches node load and updates it with each choice, so that
/// concurrent failovers spread evenly. Thread-safe.
/// </summary>
internal sealed class SealPlacement(IClusterView view, TimeProvider time)
{
    /// <summary>How long node load statistics are cached for replica placement.</summary>
    private static readonly TimeSpan FactsAge = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private PlacementFacts? _facts;
    private long _counted;

    /// <summary>Assigns the next segment's leader and replicas. Returns null if too few nodes are available.</summary>
    public SegmentAssignment? Next(PartitionId partition, SegmentMetadata current, SealReason reason)
    {
        ClusterMetadata state = view.State;
        lock (_gate)
        {
            if (_facts is null || time.GetElapsedTime(_counted) >= FactsAge || !_facts.Health.HasSameFaults(view.Health))
            {
                _facts = PlacementFacts.From(view);
                _counted = time.GetTimestamp();
            }

            // If no report names the broken link, any of the old replicas may have it.
            bool isCauseUnknown = reason == SealReason.FollowersUnreachable && current.Replicas.Nodes.All(_facts.Health.IsHealthy);
            PlacementFacts facts = isCauseUnknown ? _facts.Avoiding(current.Replicas) : _facts;
            SegmentAssignment? next = SegmentPlacement.AfterFailover(facts, current, Factor(state, partition));
            _facts = next is null ? null : _facts.Without(current).With(next);
            return next;
        }
    }

    /// <summary>
    /// True if the segment has an even number of replicas, fewer than it should have. A failover must then store the sealed segment on more
    /// than half that number of nodes, for example on two nodes for two replicas.
    /// </summary>
    public bool NeedsAckQuorum(PartitionId partition, ReplicaSet replicas)
    {
        ClusterMetadata state = view.State;
        int wanted = Math.Min(Factor(state, partition), state.Nodes.Values.Count(static node => node.Status != NodeStatus.Removed));
        return replicas.SealQuorum < replicas.AckQuorum && replicas.Count < wanted;
    }

    /// <summary>
    /// Picks a node to receive an additional replica during a failover, or returns null if none qualifies. The node must be live, have disk
    /// space and not be a replica yet. The choice is deterministic, so that a retried failover resumes the same copy.
    /// </summary>
    public NodeId? Spare(ReplicaSet replicas) => PlacementFacts.Uncounted(view.State, view.CanLead, view.IsFull).Reachable
        .Where(candidate => !candidate.IsFull && !replicas.Contains(candidate.Incarnation.Node))
        .OrderBy(candidate => view.Health.HasFault(candidate.Incarnation.Node))
        .ThenBy(candidate => new ZoneSpread(view.State.Nodes).Neighbors(candidate.Incarnation.Node, replicas.Nodes))
        .Select(candidate => (NodeId?)candidate.Incarnation.Node)
        .FirstOrDefault();

    /// <summary>Invalidates the cached load after a change of membership or liveness.</summary>
    public void Forget()
    {
        lock (_gate)
        {
            _facts = null;
        }
    }

    private static int Factor(ClusterMetadata state, PartitionId partition) =>
        (state.FindTopic(partition.Topic) is { } topic ? state.SettingsOf(topic) : state.Configuration.TopicDefaults).ReplicationFactor;
}
