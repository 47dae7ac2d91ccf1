using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>
/// Tracks the segments that need a failover. An update rechecks only the partitions that have changed, or all partitions if node membership
/// or health has changed. No I/O; not thread-safe.
/// </summary>
internal sealed class FailoverBacklog
{
    private readonly SortedDictionary<PartitionId, SegmentToSeal> _segments = [];
    private ClusterMetadata _state = ClusterMetadata.Empty;
    private PlacementFacts? _placement;

    /// <summary>The segments, ordered by topic ID and partition.</summary>
    public IReadOnlyCollection<SegmentToSeal> Segments => _segments.Values;

    /// <summary>The nodes that were unreachable at the last update.</summary>
    public IReadOnlyList<UnreachableNode> Unreachable { get; private set; } = [];

    /// <summary>Applies new metadata, liveness and health. Returns the number of partitions that it checked.</summary>
    public int Update(ClusterMetadata state, IReadOnlyList<UnreachableNode> unreachable, PlacementFacts? placement = null)
    {
        if (!ReferenceEquals(_state.Nodes, state.Nodes) || !Unreachable.SequenceEqual(unreachable) || !IsUnchanged(placement))
        {
            Clear();
        }

        PartitionId[] changed = [.. state.PartitionsChangedSince(_state)];
        (_state, Unreachable, _placement) = (state, unreachable, placement);
        foreach (PartitionId partition in changed)
        {
            _ = _segments.Remove(partition);
        }

        Dictionary<NodeId, UnreachableNode> nodes = unreachable.ToDictionary(static node => node.Id);
        foreach (SegmentToSeal wanted in
            FailoverPolicy.Decide(state, changed, Silence, node => nodes.GetValueOrDefault(node).IsOverdue, placement))
        {
            _segments.Add(wanted.Partition, wanted);
        }

        return changed.Length;

        TimeSpan Silence(NodeId id) => !nodes.TryGetValue(id, out UnreachableNode node) ? TimeSpan.Zero
            : node.HasFailed ? ClusterTimeouts.LeaderSilenceMax
            : TimeSpan.FromTicks(1);
    }

    /// <summary>Discards everything, so that the next update checks all partitions.</summary>
    public void Clear()
    {
        _segments.Clear();
        _state = ClusterMetadata.Empty;
        Unreachable = [];
    }

    private bool IsUnchanged(PlacementFacts? placement)
    {
        if (placement is null || _placement is null)
        {
            return placement == _placement;
        }

        return placement.Health.HasSameFaults(_placement.Health) && Ranks(placement).SequenceEqual(Ranks(_placement));

        static IEnumerable<(NodeIncarnation, int)> Ranks(PlacementFacts facts) =>
            facts.Candidates.Select(static candidate => (candidate.Incarnation, candidate.Impairment));
    }
}

/// <summary>A node that this node cannot reach.</summary>
/// <param name="Id">The node.</param>
/// <param name="HasFailed">True once it has been unreachable for <see cref="ClusterTimeouts.Reconnect"/>.</param>
/// <param name="IsOverdue">See <see cref="FailureDetector.IsOverdue"/>.</param>
internal readonly record struct UnreachableNode(NodeId Id, bool HasFailed, bool IsOverdue);
