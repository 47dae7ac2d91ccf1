using System.Collections.Immutable;

namespace Walrus.Cluster;

/// <summary>The nodes that may get segments and their load, counted from one state of the metadata and the set of live nodes.</summary>
/// <param name="Candidates">The eligible nodes by id.</param>
/// <param name="Away">Nodes that take part but do not answer: they may come back with what they hold.</param>
/// <param name="AreDraining">True when only draining nodes answer, and they are the candidates: nothing is gained by moving what they have.</param>
public sealed record PlacementFacts(ImmutableArray<PlacementCandidate> Candidates, ImmutableArray<NodeId> Away, bool AreDraining)
{
    /// <summary>
    /// The candidates that may lead: the ones whose disks have room. All of them when none has, because some leader has to tell clients that the disks are
    /// full.
    /// </summary>
    public IEnumerable<PlacementCandidate> Leaders => Candidates.All(static candidate => candidate.IsFull) ? Candidates : Candidates.Where(static candidate => !candidate.IsFull);

    /// <summary>
    /// Whether enough nodes answer for a new segment: as many as an ack quorum of the copies that it would have if all did that take part. On fewer, what is
    /// acknowledged could go with one disk, although its topic wants several copies. The others are mostly away for a moment; a rollover can wait, and where
    /// they are not, the metadata has no quorum either.
    /// </summary>
    internal bool AreEnough(int replicationFactor)
    {
        int copies = Math.Min(Math.Min(replicationFactor, Limits.ReplicationFactorMax), Candidates.Length + Away.Length);
        return Candidates.Length >= (copies / 2) + 1;
    }

    /// <summary>
    /// Whether as many disks have room as it takes to acknowledge an entry of a new segment: without them it cannot be written, whichever node leads.
    /// </summary>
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
        Dictionary<NodeId, (int Leaderships, int Replicas)> loads = [];
        foreach ((_, _, PartitionMetadata partition) in state.Partitions())
        {
            SegmentMetadata last = partition.Last;
            foreach (NodeId node in last.Replicas.Nodes)
            {
                (int leaderships, int replicas) = loads.GetValueOrDefault(node);
                loads[node] = (leaderships + (node == last.Leader.Node ? 1 : 0), replicas + 1);
            }
        }

        return Uncounted(state, isLive, isFull).Loaded(loads.GetValueOrDefault);
    }

    /// <summary>As <see cref="From"/>, without counting load: for callers that only ask whether a placement exists.</summary>
    internal static PlacementFacts Uncounted(ClusterMetadata state, Func<NodeId, bool> isLive, Func<NodeId, bool>? isFull)
    {
        ILookup<(NodeStatus Status, bool IsLive), NodeMetadata> nodes = state.Nodes.Values.ToLookup(node => (node.Status, isLive(node.Id)));
        bool areDraining = !nodes.Contains((NodeStatus.Alive, true));
        IEnumerable<NodeMetadata> eligible = nodes[(areDraining ? NodeStatus.Draining : NodeStatus.Alive, true)];
        return new PlacementFacts(
            [.. eligible.Select(node => new PlacementCandidate(node.Life, 0, 0) { IsFull = isFull?.Invoke(node.Id) ?? false })],
            [.. nodes[(NodeStatus.Alive, false)].Select(node => node.Id)],
            areDraining);
    }

    /// <summary>These facts once a segment was placed: for several placements from one count.</summary>
    public PlacementFacts With(SegmentAssignment placed) => Changed(placed.Leader.Node, placed.Replicas, 1);

    /// <summary>These facts without what the partition's present segment costs, which is over when the next one opens.</summary>
    public PlacementFacts Without(SegmentMetadata replaced) => Changed(replaced.Leader.Node, replaced.Replicas, -1);

    private PlacementFacts Changed(NodeId leader, ReplicaSet replicas, int change) => Loaded(node => replicas.Contains(node) ? (node == leader ? change : 0, change) : (0, 0));

    private PlacementFacts Loaded(Func<NodeId, (int Leaderships, int Replicas)> more) => this with
    {
        Candidates =
        [
            .. from candidate in Candidates
               let load = more(candidate.Life.Node)
               select candidate with { Leaderships = candidate.Leaderships + load.Leaderships, Replicas = candidate.Replicas + load.Replicas },
        ],
    };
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
