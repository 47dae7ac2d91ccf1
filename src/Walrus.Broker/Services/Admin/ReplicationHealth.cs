using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Protocol;

namespace Walrus.Broker.Services;

/// <summary>Whether the nodes can supply a segment's records.</summary>
internal enum SegmentAvailability
{
    /// <summary>A running node has an intact replica, or has not reported that it lacks one.</summary>
    Available = 0,

    /// <summary>Only a node that is down can have an intact replica.</summary>
    Offline = 1,

    /// <summary>Every replica's node was removed, or reports that its replica is missing, incomplete or corrupt.</summary>
    Lost = 2,
}

/// <summary>
/// Judges segments by the nodes' repair reports. A replica counts as healthy only if its node is active and reachable, and the node's
/// report does not list the replica as missing. A node without a report has no healthy replicas.
/// </summary>
internal sealed class ReplicationHealth
{
    private readonly ClusterMetadata _state;
    private readonly HashSet<NodeId> _running = [];
    private readonly Dictionary<NodeId, HashSet<SegmentId>> _missing = [];
    private readonly IReadOnlyDictionary<NodeId, ReplicaRepairReport> _reports;
    private long _repairsWithoutSource;

    public ReplicationHealth(ClusterMetadata state, Func<NodeId, bool> isLive, IReadOnlyDictionary<NodeId, ReplicaRepairReport> reports)
    {
        _state = state;
        _reports = reports;
        foreach (NodeMetadata node in state.Nodes.Values.Where(node => isLive(node.Id)))
        {
            _ = _running.Add(node.Id);
            if (reports.TryGetValue(node.Id, out ReplicaRepairReport? report) && report.IsSettled)
            {
                _missing.Add(node.Id, [.. report.Segments]);
            }
        }
    }

    /// <summary>The number of under-replicated segments counted so far.</summary>
    public long Lacking { get; private set; }

    /// <summary>The cluster-wide repair progress, or null if nothing needs repair.</summary>
    public ClusterRepairDocument? Repair
    {
        get
        {
            long open = _reports.Values.Sum(report => report.Waiting + report.UnderWay) - _repairsWithoutSource;
            if (open <= 0)
            {
                return null;
            }

            long underWay = Math.Min(open, _reports.Values.Sum(report => report.UnderWay));
            return new ClusterRepairDocument(
                open - underWay, underWay, _reports.Values.Sum(report => report.Done), _reports.Values.Sum(report => report.Bytes));
        }
    }

    public bool IsRunning(NodeId node) => _running.Contains(node);

    /// <summary>Returns null if the node is down, did not respond or does not know its replicas yet.</summary>
    public ReplicaRepairReport? ReportOf(NodeId node) => _missing.ContainsKey(node) ? _reports[node] : null;

    /// <summary>Counts the segment if it has fewer than <paramref name="wanted"/> healthy replicas.</summary>
    public void Count(SegmentId segment, ReplicaSet replicas, int wanted) => Lacking += CountHealthy(segment, replicas) < wanted ? 1 : 0;

    public int CountHealthy(SegmentId segment, ReplicaSet replicas)
    {
        int whole = 0;
        foreach (NodeId node in replicas.Nodes)
        {
            bool isActive = _state.FindNode(node) is { Status: NodeStatus.Alive or NodeStatus.Draining };
            whole += isActive && _missing.ContainsKey(node) && !IsReportedMissing(node, segment) ? 1 : 0;
        }

        return whole;
    }

    /// <summary>Leaves the repairs of a segment that no running node can supply out of <see cref="Repair"/>.</summary>
    public void ExcludeRepairs(SegmentId segment, ReplicaSet replicas) =>
        _repairsWithoutSource += replicas.Nodes.Count(node => IsReportedMissing(node, segment));

    /// <summary>Ignores the object store.</summary>
    public SegmentAvailability AvailabilityOf(SegmentId id, SegmentMetadata segment)
    {
        SegmentAvailability availability = SegmentAvailability.Lost;
        foreach (NodeId node in segment.Replicas.Nodes)
        {
            if (_state.FindNode(node) is not { Status: not NodeStatus.Removed })
            {
                continue;
            }

            if (!IsRunning(node))
            {
                availability = SegmentAvailability.Offline;
            }
            else if (!segment.IsSealed || !IsReportedMissing(node, id))
            {
                // A failover ends an unsealed segment at its longest replica, so the running replicas can always supply it.
                return SegmentAvailability.Available;
            }
        }

        return availability;
    }

    /// <summary>Counts the replicas that may be intact, including those on nodes that are down or have not reported.</summary>
    public int CopiesOf(SegmentId id, SegmentMetadata segment) =>
        segment.Replicas.Nodes.Count(node => _state.FindNode(node) is { Status: not NodeStatus.Removed } && !IsReportedMissing(node, id));

    private bool IsReportedMissing(NodeId node, SegmentId segment) =>
        _missing.TryGetValue(node, out HashSet<SegmentId>? missing) && missing.Contains(segment);
}
