using System.Collections.Immutable;
using System.Runtime.InteropServices;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>The input for segment placement.</summary>
/// <param name="Candidates">The eligible nodes and their load, sorted by ID.</param>
/// <param name="Away">Active or draining members that are unreachable and may return with their data.</param>
/// <param name="AreDraining">True if only draining nodes are reachable, and they are the candidates.</param>
public sealed record PlacementFacts(ImmutableArray<PlacementCandidate> Candidates, ImmutableArray<NodeId> Away, bool AreDraining)
{
    /// <summary>Exceeds any real load.</summary>
    private const int AvoidedLoad = int.MaxValue / 2;

    /// <summary>
    /// The nodes that may lead a new segment: the healthy candidates with free disk space. If there are none, the least impaired
    /// candidates qualify. Even if all disks are full, a leader is needed to report that to clients.
    /// </summary>
    public IEnumerable<PlacementCandidate> Leaders
    {
        get
        {
            int least = Candidates.IsEmpty ? 0 : Candidates.Min(static candidate => candidate.Impairment);
            return Candidates.Where(candidate => candidate.Impairment == least);
        }
    }

    /// <summary>The reachable draining nodes that are not candidates. They get the replicas for which no candidate is left.</summary>
    internal ImmutableArray<PlacementCandidate> Draining { get; init; } = [];

    /// <summary>The reachable nodes that can store a replica.</summary>
    internal ImmutableArray<PlacementCandidate> Reachable => Candidates.AddRange(Draining);

    /// <summary>The health that <see cref="Considering"/> has applied.</summary>
    internal ClusterHealth Health { get; private init; } = ClusterHealth.AllHealthy;

    internal ZoneSpread Zones { get; private init; } = ZoneSpread.None;

    /// <summary>Collects the facts from this node's view of the cluster.</summary>
    public static PlacementFacts From(IClusterView view) => From(view.State, view.CanLead, view.IsFull).Considering(view.Health);

    /// <summary>Returns a copy with the nodes' conditions, disk space and broken links.</summary>
    public PlacementFacts Considering(ClusterHealth health) => this with
    {
        Health = health,
        Candidates = WithHealth(Candidates, health),
        Draining = WithHealth(Draining, health),
    };

    /// <summary>
    /// True if the candidate can acknowledge the writes of <paramref name="leader"/> without delay. Placement must prefer such followers
    /// above all else. Otherwise a failover could open a segment that needs the next failover at once.
    /// </summary>
    internal bool CanFollow(PlacementCandidate candidate, NodeId leader) =>
        !candidate.IsFull && !Health.HasDiskFault(candidate.Incarnation.Node) && !Health.IsLinkBroken(leader, candidate.Incarnation.Node);

    /// <summary>
    /// True if the reachable nodes form a majority of the intended replica count. Otherwise no segment is opened, because one disk failure
    /// could lose its acknowledged data.
    /// </summary>
    internal bool AreEnough(int replicationFactor)
    {
        int copies = Math.Min(Math.Min(replicationFactor, NodeId.ReplicationFactorMax), Reachable.Length + Away.Length);
        return Reachable.Length >= (copies / 2) + 1;
    }

    /// <summary>True if enough candidates have disk space to acknowledge writes to a new segment.</summary>
    internal bool HaveRoom(TopicSettings settings)
    {
        int copies = Math.Min(Math.Min(settings.ReplicationFactor, NodeId.ReplicationFactorMax), Reachable.Length);
        int needed = settings.Acks == AckPolicy.Quorum ? (copies / 2) + 1 : 1;
        return Candidates.Any(static leader => !leader.IsFull) && Reachable.Count(static replica => !replica.IsFull) >= needed;
    }

    /// <summary>
    /// Collects the nodes that can receive new segments, with their load from every partition's last segment. These are the reachable
    /// active nodes or, if there are none, the draining nodes, which keeps topics writable. A null <paramref name="isFull"/> means that no
    /// disk is full.
    /// </summary>
    public static PlacementFacts From(ClusterMetadata state, Func<NodeId, bool> isLive, Func<NodeId, bool>? isFull = null) =>
        Uncounted(state, isLive, isFull).WithLoadOf(state);

    /// <summary>Adds the load to the result of <see cref="Uncounted"/>. Visits every partition.</summary>
    internal PlacementFacts WithLoadOf(ClusterMetadata state)
    {
        Dictionary<NodeId, (int Leaderships, int Replicas)> loads = [];
        foreach ((_, _, PartitionMetadata partition) in state.Partitions())
        {
            SegmentMetadata last = partition.Last;
            foreach (NodeId node in last.Replicas.Nodes)
            {
                ref (int Leaderships, int Replicas) load = ref CollectionsMarshal.GetValueRefOrAddDefault(loads, node, out _);
                load = (load.Leaderships + (node == last.Leader.Node ? 1 : 0), load.Replicas + 1);
            }
        }

        return Loaded(loads.GetValueOrDefault);
    }

    /// <summary>
    /// Like <c>From</c>, but reports every node's load as zero. For callers that only check whether a placement is possible.
    /// </summary>
    internal static PlacementFacts Uncounted(ClusterMetadata state, Func<NodeId, bool> isLive, Func<NodeId, bool>? isFull)
    {
        ILookup<(NodeStatus Status, bool IsLive), NodeMetadata> nodes = state.Nodes.Values.ToLookup(node => (node.Status, isLive(node.Id)));
        bool areDraining = !nodes.Contains((NodeStatus.Alive, true));
        ImmutableArray<PlacementCandidate> draining = [.. nodes[(NodeStatus.Draining, true)].Select(Unloaded)];
        IEnumerable<NodeMetadata> away = nodes[(NodeStatus.Alive, false)].Concat(nodes[(NodeStatus.Draining, false)]);
        return new PlacementFacts(
            areDraining ? draining : [.. nodes[(NodeStatus.Alive, true)].Select(Unloaded)], [.. away.Select(node => node.Id)], areDraining)
        {
            Draining = areDraining ? [] : draining,
            Zones = new ZoneSpread(state.Nodes),
        };

        PlacementCandidate Unloaded(NodeMetadata node) => new(node.CurrentIncarnation, 0, 0) { IsFull = isFull?.Invoke(node.Id) ?? false };
    }

    /// <summary>Returns a copy that includes the load of a newly placed segment.</summary>
    public PlacementFacts With(SegmentAssignment placed) => Changed(placed.Leader.Node, placed.Replicas, 1);

    /// <summary>Returns a copy without the load of a segment that is being replaced.</summary>
    public PlacementFacts Without(SegmentMetadata replaced) => Changed(replaced.Leader.Node, replaced.Replicas, -1);

    /// <summary>Returns a copy in which <paramref name="nodes"/> are the last choice, both as leader and as follower.</summary>
    internal PlacementFacts Avoiding(ReplicaSet nodes) => Loaded(node => nodes.Contains(node) ? (AvoidedLoad, AvoidedLoad) : (0, 0));

    /// <summary>True for a node that was passed to <see cref="Avoiding"/>.</summary>
    internal static bool IsAvoided(PlacementCandidate candidate) => candidate.Replicas > AvoidedLoad / 2;

    private static ImmutableArray<PlacementCandidate> WithHealth(ImmutableArray<PlacementCandidate> nodes, ClusterHealth health) =>
    [
        .. nodes.Select(candidate => candidate with
        {
            Condition = health.ConditionOf(candidate.Incarnation.Node),
            Disk = health.DiskOf(candidate.Incarnation.Node),
        }),
    ];

    private PlacementFacts Changed(NodeId leader, ReplicaSet replicas, int change) =>
        Loaded(node => replicas.Contains(node) ? (node == leader ? change : 0, change) : (0, 0));

    private PlacementFacts Loaded(Func<NodeId, (int Leaderships, int Replicas)> more) => this with
    {
        Candidates =
        [
            .. from candidate in Candidates
               let load = more(candidate.Incarnation.Node)
               select candidate with
               {
                   Leaderships = candidate.Leaderships + load.Leaderships,
                   Replicas = candidate.Replicas + load.Replicas,
               },
        ],
    };
}

/// <summary>
/// A node that can receive new segments. <paramref name="Leaderships"/> counts the unsealed segments that it leads.
/// <paramref name="Replicas"/> counts those that it stores, as leader or follower.
/// </summary>
public readonly record struct PlacementCandidate(NodeIncarnation Incarnation, int Leaderships, int Replicas)
{
    /// <summary>True if the node's disk is full. It can be a follower and catch up later, but should not lead.</summary>
    public bool IsFull { get; init; }

    /// <summary>Whether the node can do its work.</summary>
    public NodeCondition Condition { get; init; }

    /// <summary>True if the node has a fault or is recovering from one.</summary>
    public bool IsUnhealthy => Condition != NodeCondition.Healthy;

    /// <summary>The node's disk space, or null if it is unknown.</summary>
    public DiskSpace? Disk { get; init; }

    /// <summary>Ranks the candidates for leadership. 0 is the best.</summary>
    internal int Impairment => IsFull ? (int)NodeCondition.DiskHung : (int)Condition;
}
