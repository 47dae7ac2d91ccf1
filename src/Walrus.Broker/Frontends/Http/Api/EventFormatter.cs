using System.Text.Json;
using Walrus.Broker.Node.Clustering;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Frontends.Http.Api;

/// <summary>Formats timeline events for display.</summary>
internal static class EventFormatter
{
    /// <summary>Returns the events newest first.</summary>
    public static ApiEvents Of(IReadOnlyList<TimelineEvent> events, ClusterMetadata state) =>
        new([.. events.Reverse().Select(one => new ApiEvent(
            one.At.ToUnixTimeMilliseconds(),
            JsonNamingPolicy.SnakeCaseLower.ConvertName(one.Kind.ToString()),
            TextOf(one, node => state.FindNode(node)?.Name ?? $"node {node}"),
            one.Node.IsNone ? null : one.Node.Value,
            one.Topic,
            one.Count))]);

    private static string TextOf(TimelineEvent one, Func<NodeId, string> nameOf)
    {
        string segments = one.Topic is { } topic
            ? (one.Count == 1 ? $"a segment of {topic}" : $"{one.Count} segments of {topic}")
            : $"{one.Count} segments";
        string topics = one.Topic ?? $"{one.Count} topics";
        string because = LeaderChangeText.Describe(one.Change, nameOf(one.Node)) is { } reason ? $", because {reason}" : "";
        return one.Kind switch
        {
            TimelineKind.NodeJoined => $"{nameOf(one.Node)} has joined",
            TimelineKind.NodeStarted => $"{nameOf(one.Node)} restarted",
            TimelineKind.NodeSilent => $"{nameOf(one.Node)} is unreachable",
            TimelineKind.NodeBack => $"{nameOf(one.Node)} is reachable again",
            TimelineKind.NodeDraining => $"{nameOf(one.Node)} is draining",
            TimelineKind.NodeUndrained => $"{nameOf(one.Node)} is no longer draining",
            TimelineKind.NodeRemoved => $"{nameOf(one.Node)} was removed",
            TimelineKind.TopicCreated => $"{topics} created",
            TimelineKind.TopicDeleted => $"{topics} deleted",
            TimelineKind.TopicConfigured => $"{topics} configured",
            TimelineKind.RolledOver => one.Node == one.Other
                ? $"{nameOf(one.Node)} sealed {segments} and remains the leader"
                : $"{nameOf(one.Node)} sealed {segments}, {nameOf(one.Other)} is the new leader{because}",
            TimelineKind.TookOver when one.Node == one.Other => $"{nameOf(one.Node)} recovered {segments} after a restart",
            TimelineKind.TookOver => $"{nameOf(one.Other)} took over {segments} from {nameOf(one.Node)}",
            TimelineKind.Copied => $"replicas of {segments} moved to other nodes",
            _ => $"old segments of {one.Topic ?? "several topics"} were deleted",
        };
    }
}
