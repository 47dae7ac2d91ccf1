namespace Walrus.Cluster;

/// <summary>
/// Where the segments go that follow those which are being sealed. Many are placed from one count of the nodes' load, each knowing of those before.
/// Thread-safe.
/// </summary>
internal sealed class SealPlacement(IClusterView view, TimeProvider time)
{
    private readonly Lock _gate = new();
    private PlacementFacts? _facts;
    private long _counted;

    /// <summary>Where the next segment goes; null when no node takes part and answers.</summary>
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
    /// Whether half of the segment's replicas are fewer copies than its topic promises: it was opened on an even number of nodes while others were away. Nodes
    /// of the first level cannot be spares.
    /// </summary>
    public bool NeedsAckQuorum(PartitionId partition, ReplicaSet replicas)
    {
        ClusterMetadata state = view.State;
        int wanted = Math.Min(Factor(state, partition), state.Nodes.Values.Count(static node => node.Status is NodeStatus.Alive or NodeStatus.Joining));
        return state.Level > FormatLevel.First && replicas.SealQuorum < replicas.AckQuorum && replicas.Count < wanted;
    }

    /// <summary>A node outside <paramref name="replicas"/> that answers and has room: the same for each attempt, so that a long copy goes on.</summary>
    public NodeId? Spare(ReplicaSet replicas) => PlacementFacts.Uncounted(view.State, view.CanLead, view.IsFull).Candidates
        .Where(candidate => !candidate.IsFull && !replicas.Contains(candidate.Life.Node))
        .Min(candidate => (NodeId?)candidate.Life.Node);

    /// <summary>Counts anew before the next placement: some node is another one, answers or does not any more.</summary>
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
