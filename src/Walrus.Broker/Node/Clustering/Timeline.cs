using System.Collections.Immutable;
using Walrus.Cluster;

namespace Walrus.Broker.Node.Clustering;

/// <summary>What can happen in a cluster that people want to know of.</summary>
internal enum TimelineKind
{
    /// <summary>A node has become a member.</summary>
    NodeJoined,

    /// <summary>A node has started again.</summary>
    NodeStarted,

    /// <summary>A node does not answer.</summary>
    NodeSilent,

    /// <summary>It answers again.</summary>
    NodeBack,

    /// <summary>A node hands on what it leads, for good.</summary>
    NodeDraining,

    /// <summary>It takes part again.</summary>
    NodeUndrained,

    /// <summary>A node has left for ever.</summary>
    NodeRemoved,

    /// <summary>A topic was made.</summary>
    TopicCreated,

    /// <summary>A topic was deleted.</summary>
    TopicDeleted,

    /// <summary>A topic has other settings.</summary>
    TopicConfigured,

    /// <summary>A segment was full, or old enough, and the next one was begun.</summary>
    RolledOver,

    /// <summary>A segment was sealed because its leader was gone, and another node goes on.</summary>
    TookOver,

    /// <summary>Other nodes hold a segment than before.</summary>
    Copied,

    /// <summary>Old segments were given up.</summary>
    Trimmed,
}

/// <summary>Something that has happened, perhaps several times in a row.</summary>
/// <param name="At">When this node heard of it.</param>
/// <param name="Kind">What.</param>
/// <param name="Node">To which node; none when it is about a topic alone.</param>
/// <param name="Other">The node that goes on in its place; none when there is no such.</param>
/// <param name="Topic">The topic's name, as it was then; null when it is about nodes, or several topics.</param>
/// <param name="Count">How often.</param>
internal sealed record TimelineEvent(DateTimeOffset At, TimelineKind Kind, NodeId Node, NodeId Other, string? Topic, int Count);

/// <summary>
/// Remembers the newest events of the cluster, for the console. Stands between the metadata and its observers; what the log repeats at a start is left out,
/// because its time is not known any more.
/// </summary>
internal sealed class Timeline(IMetadataListener next, TimeProvider time) : IMetadataListener
{
    private readonly Lock _gate = new();
    private readonly Dictionary<NodeId, bool> _answers = [];
    private ImmutableList<TimelineEvent> _events = [];
    private volatile bool _hasBegun;

    /// <summary>The events, the oldest first. Never changes itself.</summary>
    public IReadOnlyList<TimelineEvent> Events => Volatile.Read(ref _events);

    /// <summary>From here on events count.</summary>
    public void Begin(IClusterView view)
    {
        Look(view);
        _hasBegun = true;
    }

    /// <summary>Looks which nodes answer.</summary>
    public void Look(IClusterView view)
    {
        lock (_gate)
        {
            foreach (NodeMetadata node in view.State.Nodes.Values.Where(node => node.Id != view.Own.Node && node.Status != NodeStatus.Removed))
            {
                bool answers = view.IsLive(node.Id);
                if (answers != _answers.GetValueOrDefault(node.Id))
                {
                    if (!answers || _answers.ContainsKey(node.Id)) // The first word of a node is no news: joining is.
                    {
                        Add(answers ? TimelineKind.NodeBack : TimelineKind.NodeSilent, node.Id);
                    }

                    _answers[node.Id] = answers;
                }
            }
        }
    }

    /// <inheritdoc/>
    public void Applied(ClusterMetadata before, ClusterMetadata after, ImmutableArray<MetadataEvent> events)
    {
        next.Applied(before, after, events);
        if (!_hasBegun || events.IsEmpty)
        {
            return;
        }

        lock (_gate)
        {
            foreach (MetadataEvent happened in events)
            {
                Add(happened, after);
            }
        }
    }

    /// <inheritdoc/>
    public void Restored(ClusterMetadata state) => next.Restored(state);

    private void Add(MetadataEvent happened, ClusterMetadata after)
    {
        switch (happened)
        {
            case NodeRegistered { IsNew: false, Node: var node }:
                Add(TimelineKind.NodeStarted, node.Id);
                break;
            case NodeActivated { Node: var node }:
                Add(TimelineKind.NodeJoined, node);
                break;
            case NodeDrainChanged { Node: var node, IsDraining: var isDraining }:
                Add(isDraining ? TimelineKind.NodeDraining : TimelineKind.NodeUndrained, node);
                break;
            case NodeRemoved { Node: var node }:
                Add(TimelineKind.NodeRemoved, node);
                break;
            case TopicCreated { Name: { IsReserved: false } name }:
                Add(TimelineKind.TopicCreated, topic: name.Value);
                break;
            case TopicDeleted { Name: { IsReserved: false } name }:
                Add(TimelineKind.TopicDeleted, topic: name.Value);
                break;
            case TopicConfigured { Topic: var topic }:
                Add(TimelineKind.TopicConfigured, after, topic);
                break;
            case SegmentSealed { Partition: var partition, Segment: var segment, IsClean: var isClean } when after.FindPartition(partition) is { } chain:
                Add(isClean ? TimelineKind.RolledOver : TimelineKind.TookOver, after, partition.Topic, segment.Leader.Node, chain.Last.Leader.Node);
                break;
            case ReplicasChanged { Partition: var partition }:
                Add(TimelineKind.Copied, after, partition.Topic);
                break;
            case SegmentsTrimmed { Partition: var partition }:
                Add(TimelineKind.Trimmed, after, partition.Topic);
                break;
        }
    }

    private void Add(TimelineKind kind, ClusterMetadata after, TopicId topic, NodeId node = default, NodeId other = default)
    {
        if (after.FindTopic(topic) is { IsInternal: false } found)
        {
            Add(kind, node, other, found.Name.Value);
        }
    }

    /// <summary>One node that fails may lead thousands of segments: what happens to them is one event, and does not push the others out.</summary>
    private void Add(TimelineKind kind, NodeId node = default, NodeId other = default, string? topic = null)
    {
        if (!_hasBegun)
        {
            return;
        }

        DateTimeOffset now = time.GetUtcNow();
        ImmutableList<TimelineEvent> events = _events;
        int same = events.FindLastIndex(one => one.Kind == kind && one.Node == node && one.Other == other && now - one.At < Limits.TimelineMerge);
        if (same >= 0)
        {
            TimelineEvent one = events[same];
            events = events.SetItem(same, one with { Count = one.Count + 1, Topic = one.Topic == topic ? topic : null });
        }
        else
        {
            events = (events.Count < Limits.TimelineEventsMax ? events : events.RemoveAt(0)).Add(new TimelineEvent(now, kind, node, other, topic, 1));
        }

        Volatile.Write(ref _events, events);
    }
}
