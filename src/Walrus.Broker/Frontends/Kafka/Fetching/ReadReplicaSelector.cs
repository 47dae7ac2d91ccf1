using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Frontends.Kafka.Fetching;

/// <summary>Chooses the node that a consumer with <c>client.rack</c> should fetch from (KIP-392).</summary>
internal static class ReadReplicaSelector
{
    /// <summary>
    /// Returns a healthy replica of the open segment, or null if this node should serve the consumer. A healthy node in the consumer's zone
    /// never redirects, even without a replica: it reads from its zone's replica, whereas librdkafka pauses after frequent redirects.
    /// </summary>
    public static NodeId? Select(ClusterMetadata state, NodeId own, SegmentMetadata open, string rack, Func<NodeId, bool> isHealthy)
    {
        if (state.FindNode(own)?.Rack == rack && isHealthy(own))
        {
            return null;
        }

        foreach (NodeId replica in open.Replicas.Nodes)
        {
            if (state.FindNode(replica) is { Status: NodeStatus.Alive } node && node.Rack == rack && isHealthy(replica))
            {
                return replica;
            }
        }

        // Without a redirect, a consumer would stay on an unhealthy node until its preference expires, which takes minutes.
        return !isHealthy(own) && isHealthy(open.Leader.Node) ? open.Leader.Node : null;
    }
}
