using Walrus.Cluster;

namespace Walrus.Broker.Services;

/// <summary>Whether a cluster may be raised to a level. Pure.</summary>
internal static class FormatUpgradeCheck
{
    /// <summary>What stands in the way, for people; null when the level may be raised, or is in force already.</summary>
    /// <param name="state">The cluster.</param>
    /// <param name="target">What an operator asks for.</param>
    /// <param name="levelOf">What a node's build knows; null for one that does not answer.</param>
    public static string? FindObstacle(ClusterMetadata state, FormatLevel target, Func<NodeId, FormatLevel?> levelOf)
    {
        if (target < state.Level)
        {
            return $"the cluster is at level {state.Level}, and a level is never lowered";
        }

        if (target == state.Level)
        {
            return null;
        }

        NodeMetadata[] members = [.. state.Nodes.Values.Where(node => node.Status != NodeStatus.Removed)];
        string[] obstacles =
        [
            .. members.Where(node => levelOf(node.Id) is { } known && known < target)
                .Select(node => $"node {node.Id} ({node.Name}) runs a build that knows level {levelOf(node.Id)}: install a newer release there"),
            .. members.Where(node => levelOf(node.Id) is null)
                .Select(node => $"node {node.Id} ({node.Name}) does not answer, so its level is not known: start it, or remove it"),
        ];
        return obstacles.Length == 0 ? null : string.Join("; ", obstacles);
    }
}
