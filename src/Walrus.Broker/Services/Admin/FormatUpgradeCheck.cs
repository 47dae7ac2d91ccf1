using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Services;

/// <summary>Checks whether all nodes support a format level.</summary>
internal static class FormatUpgradeCheck
{
    /// <summary>
    /// Returns why the cluster cannot be raised to <paramref name="target"/>, or null if it can. <paramref name="levelOf"/> returns a
    /// node's newest supported level, or null if the node is unreachable.
    /// </summary>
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
                .Select(node =>
                    $"node {node.Id} ({node.Name}) runs a build that knows level {levelOf(node.Id)}: install a newer release there"),
            .. members.Where(node => levelOf(node.Id) is null)
                .Select(node => $"node {node.Id} ({node.Name}) is unreachable, so its supported level is unknown: start it, or remove it"),
        ];
        return obstacles.Length == 0 ? null : string.Join("; ", obstacles);
    }
}
