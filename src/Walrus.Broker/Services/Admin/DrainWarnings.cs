using System.Globalization;
using Walrus.Cluster;

namespace Walrus.Broker.Services;

/// <summary>Warns of drains that leave fewer active nodes than a topic's replication factor.</summary>
internal static class DrainWarnings
{
    /// <summary>Returns one warning for each draining node, or none if the active nodes can hold every replica.</summary>
    public static IEnumerable<string> Of(ClusterMetadata state)
    {
        NodeMetadata[] draining = [.. state.Nodes.Values.Where(static node => node.Status == NodeStatus.Draining)];
        if (draining.Length == 0)
        {
            return [];
        }

        int active = state.Nodes.Values.Count(static node => node.Status == NodeStatus.Alive);
        int factor = state.Topics.Values.Select(topic => state.SettingsOf(topic).ReplicationFactor).DefaultIfEmpty().Max();
        if (factor <= Math.Max(1, active) || active + draining.Length == 1)
        {
            return [];
        }

        string effect = string.Create(
            CultureInfo.InvariantCulture,
            $"{active} active {(active == 1 ? "node is" : "nodes are")} left, so topics drop below their replication factor of {factor}");
        return draining.Select(node =>
            $"node {node.Id} ({node.Name}) is draining: {effect}. To keep all replicas, add a node or run `node undrain {node.Id}`");
    }
}
