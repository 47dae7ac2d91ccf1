using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Services;

/// <summary>Explains the states that only another node, or a lower replication factor, can end.</summary>
internal static class FactorWarnings
{
    public static IEnumerable<string> Of(ClusterMetadata state)
    {
        ReplicaAssignments assignments = new(state);
        int members = PartitionReplicas.MembersOf(state);
        TopicMetadata[] lacking = [.. state.Topics.Values.Where(topic => assignments.RequiredOf(topic) > members)];
        if (lacking is [var first, ..])
        {
            string topics = lacking.Length == 1 ? $"topic {first.Name} has" : $"{lacking.Length} topics, such as {first.Name}, have";
            yield return $"{topics} a replication factor above the cluster's node count of {members}: add a node, or set "
                + $"replication_factor={members} with `cluster defaults` and on each topic that overrides it";
        }

        int active = state.Nodes.Values.Count(static node => node.Status == NodeStatus.Alive);
        if (!state.Topics.Values.Any(topic => assignments.WantedOf(topic) > active))
        {
            yield break;
        }

        foreach (NodeMetadata node in state.Nodes.Values.Where(static node => node.Status == NodeStatus.Draining))
        {
            yield return $"node {node.Id} ({node.Name}) is draining, and keeps the replicas that no other node can take: "
                + $"add a node to move them, or run `node undrain {node.Id}`";
        }
    }
}
