using Walrus.Cluster;
using Walrus.Protocol;

namespace Walrus.Broker.Services;

/// <summary>
/// Counts under-replicated segments. A replica counts as healthy only if its node is active and reachable, and the node's repair report
/// does not list the replica as missing. A node without a report has no healthy replicas.
/// </summary>
internal sealed class ReplicationHealth
{
    private readonly Dictionary<NodeId, HashSet<SegmentId>> _holders = [];
    private readonly IReadOnlyDictionary<NodeId, ReplicaRepairReport> _reports;

    public ReplicationHealth(ClusterMetadata state, Func<NodeId, bool> isLive, IReadOnlyDictionary<NodeId, ReplicaRepairReport> reports)
    {
        _reports = reports;
        foreach (NodeMetadata node in state.Nodes.Values)
        {
            bool counts = node.Status is NodeStatus.Alive or NodeStatus.Draining && isLive(node.Id);
            if (counts && reports.TryGetValue(node.Id, out ReplicaRepairReport? report) && report.IsSettled)
            {
                _holders.Add(node.Id, [.. report.Segments]);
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
            long waiting = _reports.Values.Sum(report => report.Waiting);
            long underWay = _reports.Values.Sum(report => report.UnderWay);
            return waiting + underWay == 0 ? null : new ClusterRepairDocument(
                waiting, underWay, _reports.Values.Sum(report => report.Done), _reports.Values.Sum(report => report.Bytes));
        }
    }

    /// <summary>Counts the segment if it has fewer than <paramref name="wanted"/> healthy replicas.</summary>
    public void Count(SegmentId segment, ReplicaSet replicas, int wanted)
    {
        int whole = 0;
        foreach (NodeId node in replicas.Nodes)
        {
            whole += _holders.TryGetValue(node, out HashSet<SegmentId>? lacks) && !lacks.Contains(segment) ? 1 : 0;
        }

        Lacking += whole < wanted ? 1 : 0;
    }
}
