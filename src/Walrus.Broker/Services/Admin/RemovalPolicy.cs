using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Services;

/// <summary>
/// Decides when a draining node can be removed. A drain keeps the replicas that no other node can take. The removal gives those up, once
/// the remaining nodes have the records.
/// </summary>
internal sealed class RemovalPolicy(ClusterMetadata state, ReplicationHealth health, NodeId leaving)
{
    /// <summary>The nodes that can take a replica now, or as soon as they have joined.</summary>
    private readonly NodeId[] _successors =
    [
        .. from node in state.Nodes.Values
           where node.Status == NodeStatus.Alive || (node.Status == NodeStatus.Joining && health.IsRunning(node.Id))
           select node.Id,
    ];

    /// <summary>Counts the segments that still need the node. Visits every segment.</summary>
    public long CountNeeded() => state.Partitions().Sum(item => item.Partition.Segments.LongCount(segment => Needs(item.Id, segment)));

    private bool Needs(PartitionId partition, SegmentMetadata segment)
    {
        if (!segment.Replicas.Contains(leaving))
        {
            return false;
        }

        bool mayHoldTheEnd = !segment.IsSealed && !KeepsItsLeader(segment);
        bool canMove = !_successors.All(segment.Replicas.Contains);
        if (mayHoldTheEnd || canMove || ReplicaSet.TryCreate(segment.Replicas.Nodes.Remove(leaving)) is not { } remaining)
        {
            return true;
        }

        bool areReportsCut = remaining.Nodes.Select(health.ReportOf).Any(static report => report?.Lacking > report?.Segments.Length);
        return areReportsCut || health.CountHealthy(new SegmentId(partition, segment.Number), remaining) < remaining.AckQuorum;
    }

    /// <summary>
    /// Only its leader is known to have every acknowledged record of an unsealed segment. A failover may need any other replica.
    /// </summary>
    private bool KeepsItsLeader(SegmentMetadata segment) =>
        segment.Status != SegmentStatus.Sealing
        && segment.Leader.Node != leaving
        && state.FindNode(segment.Leader.Node)?.CurrentIncarnation == segment.Leader;
}
