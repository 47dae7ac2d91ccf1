using Walrus.Cli.Common;
using Walrus.Protocol;

namespace Walrus.Cli.Rendering;

/// <summary>Formats the active and the highest available format level.</summary>
internal static class LevelText
{
    /// <summary>
    /// Formats the cluster's active format level, and the highest one that its nodes support, as one line of text or JSON.
    /// </summary>
    public static string Of(ClusterDocument cluster, OutputFormat format)
    {
        if (format == OutputFormat.Json)
        {
            return $"{{\"level\":{cluster.Level ?? 0},\"possible\":{Possible(cluster)}}}";
        }

        if (cluster.Nodes.Any(node => node.Level > cluster.Level) && cluster.Nodes.FirstOrDefault(IsUnreachable) is { } down)
        {
            return $"level {cluster.Level}. A higher one needs node {down.Id}, which is unreachable: start or remove it";
        }

        return Reminder(cluster) ?? $"level {cluster.Level ?? 0}, the newest format level that all nodes support";
    }

    /// <summary>Returns a reminder if the format level can be raised, or null.</summary>
    public static string? Reminder(ClusterDocument cluster) => Possible(cluster) is var possible && possible > (cluster.Level ?? 0)
        ? $"level {cluster.Level}, and every node supports format level {possible}: "
            + $"`walrus-cli cluster level {possible}` enables the new formats; "
            + $"until then you can return to a release of level {cluster.Level}"
        : null;

    /// <summary>The highest format level that all members support, or the active level if a member is unreachable.</summary>
    public static int Possible(ClusterDocument cluster)
    {
        int inForce = cluster.Level ?? 0;
        int lowest =
            cluster.Nodes.Where(node => node.Status != "removed").Select(node => node.Level ?? inForce).DefaultIfEmpty(inForce).Min();
        return Math.Max(inForce, lowest);
    }

    private static bool IsUnreachable(ClusterNodeDocument node) => node is { Status: not "removed", Level: null };
}
