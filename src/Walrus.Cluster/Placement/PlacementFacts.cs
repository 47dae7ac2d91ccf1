using System.Collections.Immutable;

namespace Walrus.Cluster;

/// <summary>The nodes that may get segments and their load, counted from one state of the metadata and the set of live nodes.</summary>
public sealed class PlacementFacts
{
    private PlacementFacts(ImmutableArray<PlacementCandidate> candidates)
    {
        Candidates = candidates;
    }

    /// <summary>The eligible nodes by id.</summary>
    public ImmutableArray<PlacementCandidate> Candidates { get; }

    /// <summary>Those of them that may lead: the ones whose disks have room. All of them when none has, because some leader has to tell clients that the disks are full.</summary>
    public IEnumerable<PlacementCandidate> Leaders => Candidates.All(static candidate => candidate.IsFull) ? Candidates : Candidates.Where(static candidate => !candidate.IsFull);

    /// <summary>Nodes that take part but do not answer: they may come back with what they hold.</summary>
    public required ImmutableArray<NodeId> Away { get; init; }

    /// <summary>True when only draining nodes answer, and they are the candidates: nothing is gained by moving what they have.</summary>
    public required bool AreDraining { get; init; }

    /// <summary>
    /// Whether enough nodes answer for a new segment: as many as an ack quorum of the copies that it would have if all did that take part. On fewer, what is acknowledged could go with one disk, although its
    /// topic wants several copies. The others are mostly away for a moment; a rollover can wait, and where they are not, the metadata has no quorum either.
    /// </summary>
    internal bool AreEnough(int replicationFactor)
    {
        int copies = Math.Min(Math.Min(replicationFactor, Limits.ReplicationFactorMax), Candidates.Length + Away.Length);
        return Candidates.Length >= (copies / 2) + 1;
    }

    /// <summary>Whether as many disks have room as it takes to acknowledge an entry of a new segment: without them it cannot be written, whichever node leads.</summary>
    internal bool HaveRoom(TopicSettings settings)
    {
        int copies = Math.Min(Math.Min(settings.ReplicationFactor, Limits.ReplicationFactorMax), Candidates.Length);
        int needed = settings.Acks == AckPolicy.Quorum ? (copies / 2) + 1 : 1;
        return Candidates.Count(static candidate => !candidate.IsFull) >= needed;
    }

    /// <summary>
    /// Counts. Eligible are nodes that take part (<see cref="NodeStatus.Alive"/>) and answer; when no such node is there, draining ones that answer are,
    /// because a topic that can be written matters more. Walks the last segments of all partitions.
    /// </summary>
    /// <param name="state">The metadata.</param>
    /// <param name="isLive">Whether a node answers, as far as the caller knows.</param>
    /// <param name="isFull">Whether a node's disk is full, as far as the caller knows. Null: no disk is.</param>
    public static PlacementFacts From(ClusterMetadata state, Func<NodeId, bool> isLive, Func<NodeId, bool>? isFull = null)
    {
        SortedDictionary<NodeId, PlacementCandidate> eligible = Eligible(state, isLive, out bool areDraining);
        foreach ((_, _, PartitionMetadata partition) in state.Partitions())
        {
            SegmentMetadata last = partition.Last;
            foreach (NodeId node in last.Replicas.Nodes)
            {
                Add(eligible, node, node == last.Leader.Node ? 1 : 0);
            }
        }

        return Of(state, eligible, isLive, isFull, areDraining);
    }

    /// <summary>As <see cref="From"/>, without counting load: for callers that only ask whether a placement exists.</summary>
    internal static PlacementFacts Uncounted(ClusterMetadata state, Func<NodeId, bool> isLive, Func<NodeId, bool> isFull) =>
        Of(state, Eligible(state, isLive, out bool areDraining), isLive, isFull, areDraining);

    /// <summary>These facts once a segment was placed: for several placements from one count.</summary>
    public PlacementFacts With(SegmentAssignment placed) => Changed(placed.Leader.Node, placed.Replicas, 1);

    /// <summary>These facts without what the partition's present segment costs, which is over when the next one opens.</summary>
    public PlacementFacts Without(SegmentMetadata replaced) => Changed(replaced.Leader.Node, replaced.Replicas, -1);

    private static PlacementFacts Of(
        ClusterMetadata state, SortedDictionary<NodeId, PlacementCandidate> eligible, Func<NodeId, bool> isLive, Func<NodeId, bool>? isFull, bool areDraining) =>
        new([.. eligible.Values.Select(candidate => candidate with { IsFull = isFull?.Invoke(candidate.Life.Node) ?? false })])
        {
            Away = [.. state.Nodes.Values.Where(node => node.Status == NodeStatus.Alive && !isLive(node.Id)).Select(node => node.Id)],
            AreDraining = areDraining,
        };

    private static SortedDictionary<NodeId, PlacementCandidate> Eligible(ClusterMetadata state, Func<NodeId, bool> isLive, out bool areDraining)
    {
        SortedDictionary<NodeId, PlacementCandidate> eligible = Eligible(state, isLive, NodeStatus.Alive);
        areDraining = eligible.Count == 0;
        return areDraining ? Eligible(state, isLive, NodeStatus.Draining) : eligible;
    }

    private static SortedDictionary<NodeId, PlacementCandidate> Eligible(ClusterMetadata state, Func<NodeId, bool> isLive, NodeStatus status)
    {
        SortedDictionary<NodeId, PlacementCandidate> eligible = [];
        foreach (NodeMetadata node in state.Nodes.Values)
        {
            if (node.Status == status && isLive(node.Id))
            {
                eligible.Add(node.Id, new PlacementCandidate(node.Life, 0, 0));
            }
        }

        return eligible;
    }

    private static void Add(SortedDictionary<NodeId, PlacementCandidate> eligible, NodeId node, int leaderships)
    {
        if (eligible.TryGetValue(node, out PlacementCandidate candidate))
        {
            eligible[node] = candidate with { Leaderships = candidate.Leaderships + leaderships, Replicas = candidate.Replicas + 1 };
        }
    }

    private PlacementFacts Changed(NodeId leader, ReplicaSet replicas, int change) =>
        new([.. Candidates.Select(candidate => Loaded(candidate, leader, replicas, change))]) { Away = Away, AreDraining = AreDraining };

    private static PlacementCandidate Loaded(PlacementCandidate candidate, NodeId leader, ReplicaSet replicas, int change)
    {
        NodeId node = candidate.Life.Node;
        return replicas.Contains(node)
            ? candidate with { Leaderships = candidate.Leaderships + (node == leader ? change : 0), Replicas = candidate.Replicas + change }
            : candidate;
    }
}

/// <summary>A node that may get segments, with what it has of those that are not sealed: sealed ones cost it nothing but disk.</summary>
/// <param name="Life">The node in its registered incarnation.</param>
/// <param name="Leaderships">Segments that it leads.</param>
/// <param name="Replicas">Segments that it holds, led ones included.</param>
public readonly record struct PlacementCandidate(NodeLife Life, int Leaderships, int Replicas)
{
    /// <summary>Whether it refuses entries because its disk is full: it can follow, and catches up when there is room, but not lead.</summary>
    public bool IsFull { get; init; }
}
