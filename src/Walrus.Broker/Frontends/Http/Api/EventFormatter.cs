using System.Text.Json;
using Walrus.Broker.Node.Clustering;
using Walrus.Cluster;

namespace Walrus.Broker.Frontends.Http.Api;

/// <summary>Events in words. Pure.</summary>
internal static class EventFormatter
{
    /// <summary>The newest first.</summary>
    public static ApiEvents Of(IReadOnlyList<TimelineEvent> events, ClusterMetadata state) => new([.. events.Reverse().Select(one => new ApiEvent(
        one.At.ToUnixTimeMilliseconds(),
        JsonNamingPolicy.SnakeCaseLower.ConvertName(one.Kind.ToString()),
        TextOf(one, node => state.FindNode(node)?.Name ?? $"node {node}"),
        one.Node.IsNone ? null : one.Node.Value,
        one.Topic,
        one.Count))]);

    private static string TextOf(TimelineEvent one, Func<NodeId, string> nameOf)
    {
        string segments = one.Topic is { } topic ? (one.Count == 1 ? $"a segment of {topic}" : $"{one.Count} segments of {topic}") : $"{one.Count} segments";
        string topics = one.Topic ?? $"{one.Count} topics";
        return one.Kind switch
        {
            TimelineKind.NodeJoined => $"{nameOf(one.Node)} has joined",
            TimelineKind.NodeStarted => $"{nameOf(one.Node)} has started again",
            TimelineKind.NodeSilent => $"{nameOf(one.Node)} does not answer",
            TimelineKind.NodeBack => $"{nameOf(one.Node)} answers again",
            TimelineKind.NodeDraining => $"{nameOf(one.Node)} hands on what it has",
            TimelineKind.NodeUndrained => $"{nameOf(one.Node)} takes part again",
            TimelineKind.NodeRemoved => $"{nameOf(one.Node)} has left for ever",
            TimelineKind.TopicCreated => $"{topics} created",
            TimelineKind.TopicDeleted => $"{topics} deleted",
            TimelineKind.TopicConfigured => $"{topics} configured",
            TimelineKind.RolledOver => one.Node == one.Other ? $"{nameOf(one.Node)} sealed {segments} and goes on" : $"{nameOf(one.Node)} sealed {segments}, {nameOf(one.Other)} goes on",
            TimelineKind.TookOver when one.Node == one.Other => $"{nameOf(one.Node)} goes on with {segments} after its start",
            TimelineKind.TookOver => $"{nameOf(one.Other)} took over {segments} from {nameOf(one.Node)}",
            TimelineKind.Copied => $"{segments} lie on other nodes now",
            _ => $"old segments of {one.Topic ?? "several topics"} were given up",
        };
    }
}
