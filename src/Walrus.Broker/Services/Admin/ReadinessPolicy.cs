using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Services;

/// <summary>
/// Decides from successive backlogs whether a node passes <c>/readyz?replicas</c>. One instance serves one run of a node. Not thread-safe.
/// </summary>
internal sealed class ReadinessPolicy(NodeId own)
{
    /// <summary>
    /// How long a newly missing replica is tolerated. Under traffic, a rollover often seals a segment just before its slowest follower has
    /// the last records. What is missing at the start gets no grace period, and neither does a segment with a single copy.
    /// </summary>
    public static readonly TimeSpan GracePeriod = TimeSpan.FromSeconds(5);

    /// <summary>With this many unready pods, the chart's disruption budget allows no eviction at all.</summary>
    private const int UnreadyToBlockEvictions = 2;

    private Dictionary<(NodeId Node, SegmentId Segment), TimeSpan> _deadlines = [];
    private bool _hasStarted;

    /// <summary>Returns true if this node is ready.</summary>
    /// <param name="backlog">This node's backlog.</param>
    /// <param name="others">The other members' backlogs, with null for a node that is down. May be empty if this node has none.</param>
    /// <param name="now">A monotonic time.</param>
    public bool IsReady(NodeBacklog backlog, IReadOnlyDictionary<NodeId, NodeBacklog?> others, TimeSpan now)
    {
        Dictionary<(NodeId Node, SegmentId Segment), TimeSpan> deadlines = [];
        bool isOverdue = Track(deadlines, own, backlog, _hasStarted ? now + GracePeriod : now, now);
        bool isLastResort = others.Count >= UnreadyToBlockEvictions;
        foreach ((NodeId node, NodeBacklog? other) in others)
        {
            if (other is not null && (!Track(deadlines, node, other, now + GracePeriod, now) || node < own))
            {
                isLastResort = false;
            }
        }

        _deadlines = deadlines;
        _hasStarted |= backlog.Obstacle is null;
        if (backlog.Obstacle is not null)
        {
            return false;
        }

        // If no node is ready, the one with the lowest ID keeps the Service from being empty. The others still block every eviction.
        return !isOverdue || isLastResort;
    }

    /// <summary>Carries the deadlines of a node's missing replicas over, and returns true if one cannot be tolerated.</summary>
    private bool Track(
        Dictionary<(NodeId Node, SegmentId Segment), TimeSpan> deadlines, NodeId node, NodeBacklog backlog, TimeSpan ifNew, TimeSpan now)
    {
        bool isOverdue = false;
        foreach (SegmentId segment in backlog.Segments)
        {
            TimeSpan deadline = _deadlines.GetValueOrDefault((node, segment), ifNew);
            deadlines[(node, segment)] = deadline;
            isOverdue |= deadline <= now || backlog.SingleCopies.Contains(segment);
        }

        return isOverdue;
    }
}
