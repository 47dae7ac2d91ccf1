using System.Globalization;
using Walrus.Protocol;

namespace Walrus.Cli.Rendering;

/// <summary>Derives health problems from a CLUSTER response.</summary>
internal static class ClusterFaults
{
    /// <summary>Returns one message for each health problem, or an empty list for a healthy cluster.</summary>
    public static IReadOnlyList<string> Of(ClusterDocument cluster) =>
    [
        .. cluster.Raft.Leader is null
            ? ["no leader is known: topics and settings cannot be changed, and partitions cannot fail over"]
            : Array.Empty<string>(),
        .. cluster.Nodes.Where(static node => node.Problem is not null).Select(static node =>
            Line($"node {node.Id} ({node.Name}) {node.Problem}")),
        .. cluster.Nodes.Where(IsSilent).Select(node =>
            Line($"node {node.Id} ({node.Name}) does not respond: {SilentAdvice(cluster, node)}")),
        .. cluster.Nodes.Where(node => LacksVote(cluster, node)).Select(static node => Line(
            $"node {node.Id} ({node.Name}) cannot vote yet: let it catch up before you stop another node, or run `node remove {node.Id}`")),
        .. cluster.Nodes.Where(static node => node.Damaged > 0).Select(static node =>
            Line($"node {node.Id} ({node.Name}) has {node.Damaged} corrupt replicas, which are replaced if an intact replica exists")),
        .. cluster.Nodes.Where(node => node.Backlog is not null && !LacksVote(cluster, node)).Select(static node =>
            Line($"node {node.Id} ({node.Name}) {node.Backlog}: stop no other node until it has caught up")),
        .. UnavailableText.Of(cluster.Unavailable),
        .. UnderReplicated(cluster) > 0
            ? [Line($"{UnderReplicated(cluster)} of {cluster.Segments} segments are under-replicated")]
            : Array.Empty<string>(),
        .. cluster.Tier?.OwnershipConflict is { } conflict ? [$"tiered storage is stopped: {conflict}"] : Array.Empty<string>(),
    ];

    /// <summary>The number of under-replicated segments, without those that no running node has.</summary>
    private static long UnderReplicated(ClusterDocument cluster) => cluster.UnderReplicatedSegments - (cluster.Unavailable?.Segments ?? 0);

    /// <summary>Whether a node with the status <c>alive</c> or <c>draining</c> is unreachable for no known reason.</summary>
    public static bool IsSilent(ClusterNodeDocument node) => node is { IsLive: false, Problem: null, Status: "alive" or "draining" };

    /// <summary>
    /// Whether a node should be a Raft voter but is not yet. A new or wiped node starts as a learner. Once the cluster has the maximum
    /// number of voters, further nodes stay learners by design.
    /// </summary>
    private static bool LacksVote(ClusterDocument cluster, ClusterNodeDocument node) =>
        node is { RaftRole: not "voter", Status: not "removed" } && !IsSilent(node)
        && cluster.Nodes.Count(static other => other is { RaftRole: "voter", Status: not "removed" })
            < (cluster.MaxVoters ?? NodeId.ClusterVotersMax);

    /// <summary>A removal is a metadata change, and so needs a majority of the voters.</summary>
    private static string SilentAdvice(ClusterDocument cluster, ClusterNodeDocument node)
    {
        int running = cluster.Nodes.Count(other => other.IsLive && cluster.Raft.Voters.Contains(other.Id));
        return running > cluster.Raft.Voters.Count / 2
            ? Line($"restart it, or remove it with `node remove {node.Id}`")
            : "restart it. No node can be removed until a majority of the voters runs";
    }

    private static string Line(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
