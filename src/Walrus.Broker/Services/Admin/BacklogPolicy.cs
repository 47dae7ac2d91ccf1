using Walrus.Broker.Node.Membership;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Consensus;

namespace Walrus.Broker.Services;

/// <summary>
/// Decides what each node must still get back, for <c>cluster status</c> and the readiness probe. If no node has a backlog, any one disk
/// can be lost without losing a replicated record or the metadata quorum.
/// </summary>
/// <param name="state">Metadata that was read after the reports in <paramref name="health"/>.</param>
/// <param name="members">The members of the metadata Raft group.</param>
/// <param name="health">The nodes' reports. Without another node's report, its replicas may be able to supply a segment.</param>
/// <param name="underAssigned">The segments that <see cref="ReplicaAssignments"/> finds in <paramref name="state"/>.</param>
internal sealed class BacklogPolicy(
    ClusterMetadata state, MemberSet members, ReplicationHealth health, IReadOnlyCollection<SegmentId> underAssigned)
{
    private readonly ReplicaAssignments _assignments = new(state);

    public NodeBacklog Of(NodeId id)
    {
        if (state.FindNode(id) is not { } node || health.ReportOf(id) is not { } report)
        {
            return new NodeBacklog("has not reported its replicas yet", new HashSet<SegmentId>());
        }

        HashSet<SegmentId> segments = [.. report.Segments.Concat(underAssigned.Where(segment => FillsVacancy(id, segment)))];
        _ = segments.RemoveWhere(segment => !CanBeSupplied(segment));
        return new NodeBacklog(ObstacleOf(node, report), segments) { SingleCopies = segments.Where(HasSingleCopy).ToHashSet() };
    }

    private string? ObstacleOf(NodeMetadata node, ReplicaRepairReport report) => node.Status switch
    {
        NodeStatus.Removed => "was removed from the cluster",
        NodeStatus.Joining => "is joining the cluster",
        _ when LacksVote(node) => "cannot vote yet",
        _ when report.Lacking > report.Segments.Length => "lacks more replicas than it can list",
        _ => null,
    };

    private bool HasSingleCopy(SegmentId id) => Find(id) is { } segment && health.CopiesOf(id, segment) <= 1;

    /// <summary>The vote of a replaced disk does not count.</summary>
    private bool LacksVote(NodeMetadata node)
    {
        if (members.IsVoter(GroupMembers.MemberOf(node)))
        {
            return false;
        }

        int voters = state.Nodes.Values.Count(other => other.Status != NodeStatus.Removed && members.IsVoter(GroupMembers.MemberOf(other)));
        return voters < VoterPolicy.TargetCount(state.Nodes);
    }

    /// <summary>
    /// Repair may choose any node, so each vacancy counts against one fixed node. That is never a node with a replica, because a disruption
    /// budget lets the only unready node be evicted.
    /// </summary>
    private bool FillsVacancy(NodeId node, SegmentId id)
    {
        SegmentMetadata segment = Find(id)!;
        int vacancies = _assignments.VacanciesOf(segment, _assignments.WantedOf(state.FindTopic(id.Partition.Topic)!));
        return state.Nodes.Values
            .Where(other => other.Status is NodeStatus.Alive or NodeStatus.Draining && !segment.Replicas.Contains(other.Id))
            .OrderByDescending(other => health.IsRunning(other.Id))
            .ThenBy(static other => other.Status == NodeStatus.Draining)
            .Take(vacancies)
            .Any(other => other.Id == node);
    }

    private bool CanBeSupplied(SegmentId id)
    {
        if (Find(id) is { } segment)
        {
            return health.AvailabilityOf(id, segment) != SegmentAvailability.Lost;
        }

        // Another node's report can name a segment that this node does not know yet.
        return state.FindPartition(id.Partition) is { } partition && id.Number.Value > partition.Last.Number.Value;
    }

    private SegmentMetadata? Find(SegmentId id) => state.FindPartition(id.Partition)?.Find(id.Number);
}
