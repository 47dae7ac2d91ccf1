using System.Collections.Immutable;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;

namespace Walrus.Broker.Node.Clustering;

/// <summary>The types of cluster event. The names are part of the HTTP API.</summary>
internal enum TimelineKind
{
    NodeJoined,

    /// <summary>A node restarted.</summary>
    NodeStarted,

    /// <summary>A node became unreachable.</summary>
    NodeSilent,

    /// <summary>A node became reachable again.</summary>
    NodeBack,

    /// <summary>A node started draining.</summary>
    NodeDraining,

    /// <summary>A node stopped draining.</summary>
    NodeUndrained,

    /// <summary>A node was removed permanently.</summary>
    NodeRemoved,

    TopicCreated,

    TopicDeleted,

    /// <summary>A topic's settings changed.</summary>
    TopicConfigured,

    /// <summary>A leader sealed its segment and a new segment was opened.</summary>
    RolledOver,

    /// <summary>A segment was sealed by failover.</summary>
    TookOver,

    /// <summary>A segment's replica set changed.</summary>
    Copied,

    /// <summary>Old segments were deleted.</summary>
    Trimmed,
}

/// <summary>
/// A cluster event, merged from <c>Count</c> similar ones. <c>Other</c> is the new leader, if any. <c>Topic</c> is null for node events and
/// for events that span several topics.
/// </summary>
internal sealed record TimelineEvent(DateTimeOffset At, TimelineKind Kind, NodeId Node, NodeId Other, string? Topic, int Count)
{
    public LeaderChange Change { get; init; }
}

/// <summary>
/// Keeps the most recent cluster events for the console. Metadata that is replayed at startup is ignored, because its original time is
/// unknown.
/// </summary>
internal sealed class Timeline(IMetadataListener next, TimeProvider time) : IMetadataListener
{
    /// <summary>Maximum cluster events in a node's timeline.</summary>
    private const int EventsMax = 100;

    /// <summary>Cluster events of the same kind that occur within this time are merged into one item of the console's timeline.</summary>
    private static readonly TimeSpan TimelineMerge = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly Dictionary<NodeId, bool> _answers = [];
    private ImmutableList<TimelineEvent> _events = [];
    private volatile bool _hasBegun;

    /// <summary>An immutable snapshot of the events, oldest first.</summary>
    public IReadOnlyList<TimelineEvent> Events => Volatile.Read(ref _events);

    /// <summary>Starts recording events.</summary>
    public void Begin(IClusterView view)
    {
        Look(view);
        _hasBegun = true;
    }

    /// <summary>Records changes in peer liveness.</summary>
    public void Look(IClusterView view)
    {
        lock (_gate)
        {
            foreach (NodeMetadata node in view.State.Nodes.Values.Where(node =>
                node.Id != view.Own.Node && node.Status != NodeStatus.Removed))
            {
                bool answers = view.IsLive(node.Id) || view.Health.HasDiskFault(node.Id);
                if (answers != _answers.GetValueOrDefault(node.Id))
                {
                    if (!answers || _answers.ContainsKey(node.Id)) // The first contact with a node is not an event.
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
            case SegmentSealed
            {
                Partition: var partition,
                Segment: var segment,
                IsClean: var isClean,
            } when after.FindPartition(partition) is { } metadata:
                Add(
                    isClean ? TimelineKind.RolledOver : TimelineKind.TookOver,
                    after,
                    partition.Topic,
                    segment.Leader.Node,
                    metadata.Last.Leader.Node,
                    metadata.Last.Origin.Change);
                break;
            case ReplicasChanged { Partition: var partition }:
                Add(TimelineKind.Copied, after, partition.Topic);
                break;
            case SegmentsTrimmed { Partition: var partition }:
                Add(TimelineKind.Trimmed, after, partition.Topic);
                break;
        }
    }

    private void Add(
        TimelineKind kind,
        ClusterMetadata after,
        TopicId topic,
        NodeId node = default,
        NodeId other = default,
        LeaderChange change = LeaderChange.None)
    {
        if (after.FindTopic(topic) is { IsInternal: false } found)
        {
            Add(kind, node, other, found.Name.Value, change);
        }
    }

    /// <summary>
    /// Adds an event or merges it with a similar recent one, so that a failover of many segments does not evict all other events.
    /// </summary>
    private void Add(
        TimelineKind kind, NodeId node = default, NodeId other = default, string? topic = null, LeaderChange change = LeaderChange.None)
    {
        if (!_hasBegun)
        {
            return;
        }

        DateTimeOffset now = time.GetUtcNow();
        ImmutableList<TimelineEvent> events = _events;
        int same = events.FindLastIndex(one =>
            one.Kind == kind && one.Node == node && one.Other == other && one.Change == change && now - one.At < TimelineMerge);
        if (same >= 0)
        {
            TimelineEvent one = events[same];
            one = one with { Count = one.Count + 1, Topic = one.Topic == topic ? topic : null };

            // A node's newest event must show its current state, also if the node has changed back and forth.
            events = topic is null ? events.RemoveAt(same).Add(one with { At = now }) : events.SetItem(same, one);
        }
        else
        {
            events = (events.Count < EventsMax ? events : events.RemoveAt(0))
                .Add(new TimelineEvent(now, kind, node, other, topic, 1) { Change = change });
        }

        Volatile.Write(ref _events, events);
    }
}
