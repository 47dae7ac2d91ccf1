namespace Walrus.Cluster;

/// <summary>
/// Places the successors of failed-over segments. Caches node load and updates it with each placement, so that concurrent failovers spread
/// evenly. Thread-safe.
/// </summary>
internal sealed class SealPlacement(IClusterView view, TimeProvider time)
{
    private readonly Lock _gate = new();
    private PlacementFacts? _facts;
    private long _counted;

    /// <summary>Assigns the next segment's leader and replicas. Returns null if too few nodes are available.</summary>
    public SegmentAssignment? Next(PartitionId partition, SegmentMetadata current)
    {
        ClusterMetadata state = view.State;
        lock (_gate)
        {
            if (_facts is null || time.GetElapsedTime(_counted) >= Limits.PlacementFactsAge)
            {
                _facts = PlacementFacts.From(state, view.CanLead, view.IsFull);
                _counted = time.GetTimestamp();
            }

            SegmentAssignment? next = SegmentPlacement.AfterFailover(_facts, current, Factor(state, partition));
            _facts = next is null ? null : _facts.Without(current).With(next);
            return next;
        }
    }

    /// <summary>
    /// True if a failover must store the sealed segment on a majority of its replica count, because the segment is under-replicated and
    /// that count is even. Always false at format level 0, where a failover cannot add a replica on another node.
    /// </summary>
    public bool NeedsAckQuorum(PartitionId partition, ReplicaSet replicas)
    {
        ClusterMetadata state = view.State;
        int wanted = Math.Min(
            Factor(state, partition), state.Nodes.Values.Count(static node => node.Status is NodeStatus.Alive or NodeStatus.Joining));
        return state.Level > FormatLevel.First && replicas.SealQuorum < replicas.AckQuorum && replicas.Count < wanted;
    }

    /// <summary>
    /// Picks a node to receive an additional replica during a failover: one that is live, has disk space and is not a replica yet. The
    /// choice is deterministic, so that a retry resumes a long copy.
    /// </summary>
    public NodeId? Spare(ReplicaSet replicas) => PlacementFacts.Uncounted(view.State, view.CanLead, view.IsFull).Candidates
        .Where(candidate => !candidate.IsFull && !replicas.Contains(candidate.Life.Node))
        .Min(candidate => (NodeId?)candidate.Life.Node);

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
