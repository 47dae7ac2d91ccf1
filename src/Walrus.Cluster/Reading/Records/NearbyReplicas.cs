using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>Keeps the reads of a node that has no replica within its zone.</summary>
internal sealed class NearbyReplicas(IClusterView view, ISegmentPeers peers)
{
    /// <summary>A follower can learn of a commit slightly later than this node. After this wait, the read goes to the leader.</summary>
    private static readonly TimeSpan CommitWaitMax = TimeSpan.FromMilliseconds(50);

    /// <summary>Returns a healthy replica in this node's zone that should be tried before the leader, or none.</summary>
    public async ValueTask<NodeId> FindAsync(
        PartitionId partition, SegmentMetadata segment, Offset from, HighWatermarks watermarks, CancellationToken cancellationToken)
    {
        NodeId nearby = segment.Replicas.Contains(view.Own.Node) ? NodeId.None : InOwnZone(segment.Replicas);
        if (nearby.IsNone || segment.IsSealed)
        {
            return nearby;
        }

        // A read that may be at the log end needs the leader anyway.
        if (nearby == segment.Leader.Node || watermarks.Find(partition) is not { } tail || tail.HighWatermark <= from)
        {
            return NodeId.None;
        }

        WaitRequest wait = new(new SegmentId(partition, segment.Number), from, CommitWaitMax);
        return (await peers.WaitAsync(nearby, wait, cancellationToken))?.Committed > from ? nearby : NodeId.None;
    }

    private NodeId InOwnZone(ReplicaSet replicas)
    {
        ClusterMetadata state = view.State;
        return state.FindNode(view.Own.Node)?.Rack is { } rack
            ? replicas.Nodes.FirstOrDefault(node => state.FindNode(node)?.Rack == rack && view.IsHealthy(node))
            : NodeId.None;
    }
}
