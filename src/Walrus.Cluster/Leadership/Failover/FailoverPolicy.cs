using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>Decides which segments need a failover.</summary>
public static class FailoverPolicy
{
    /// <summary>
    /// Returns the segments whose leader has failed, restarted or been removed, and those with an unfinished seal. Skips a segment unless
    /// <see cref="ReplicaSet.SealQuorum"/> of its replicas are reachable, because the failover would fence the leader and then be unable to
    /// finish.
    /// </summary>
    /// <remarks>
    /// A segment is also returned if forced node removals left it too few replicas to acknowledge writes. If fewer replicas than the seal
    /// quorum remain, all of them must be reachable, so that the longest replica is not overlooked.
    /// </remarks>
    /// <param name="state">The metadata.</param>
    /// <param name="silence">Returns how long a node has been unreachable, or zero if it is reachable.</param>
    /// <param name="isOverdue">Returns true for a follower that has been unreachable for so long that it should be replaced.</param>
    /// <param name="placement">The nodes that could take over, with their health. If null, slow disks and broken links are ignored.</param>
    public static IEnumerable<SegmentToSeal> Decide(
        ClusterMetadata state, Func<NodeId, TimeSpan> silence, Func<NodeId, bool>? isOverdue = null, PlacementFacts? placement = null) =>
        Decide(state, state.Partitions().Select(static item => item.Id), silence, isOverdue, placement);

    /// <summary>Checks only <paramref name="partitions"/>, and skips those that were deleted.</summary>
    internal static IEnumerable<SegmentToSeal> Decide(
        ClusterMetadata state,
        IEnumerable<PartitionId> partitions,
        Func<NodeId, TimeSpan> silence,
        Func<NodeId, bool>? isOverdue,
        PlacementFacts? placement)
    {
        HashSet<NodeId> live =
        [
            .. state.Nodes.Values.Where(node => node.Status != NodeStatus.Removed && silence(node.Id) == TimeSpan.Zero)
            .Select(node => node.Id),
        ];
        foreach (PartitionId id in partitions)
        {
            if (state.FindPartition(id)?.Last is not { } last)
            {
                continue;
            }

            int left = last.Replicas.Nodes.Count(node => state.FindNode(node) is { Status: not NodeStatus.Removed });
            SealReason? why = Reason(state, last, silence) ?? (left < last.Replicas.AckQuorum ? SealReason.ReplicasRemoved : null);
            why ??= isOverdue is not null && NeedsOtherFollowers(state, last, live, isOverdue) ? SealReason.FollowersUnreachable : null;
            why ??= placement is null ? null : HealthReason(state, id, last, live, placement);
            if (why is { } reason && last.Replicas.Nodes.Count(live.Contains) >= Math.Min(last.Replicas.SealQuorum, left))
            {
                yield return new SegmentToSeal(id, last, reason);
            }
        }
    }

    /// <summary>
    /// True if so many followers have been unreachable for too long that the segment cannot commit, and a live node outside the replica set
    /// can replace one. An example is a segment that opened on two nodes while the third was down, and then lost its follower. The leader
    /// cannot fix this with a rollover, because a rollover waits for all records to commit.
    /// </summary>
    private static bool NeedsOtherFollowers(
        ClusterMetadata state, SegmentMetadata segment, HashSet<NodeId> live, Func<NodeId, bool> isOverdue) =>
        segment.Replicas.Count - segment.Replicas.Nodes.Count(isOverdue) < segment.Replicas.AckQuorum
        && live.Any(node => !segment.Replicas.Contains(node) && state.FindNode(node) is { Status: not NodeStatus.Joining });

    /// <summary>
    /// Finds a leader that is running but cannot commit in time, if a new segment on other nodes could. An unhealthy leader that still
    /// commits transfers its leadership by a rollover, which aborts no appends.
    /// </summary>
    private static SealReason? HealthReason(
        ClusterMetadata state, PartitionId id, SegmentMetadata segment, HashSet<NodeId> live, PlacementFacts placement)
    {
        (ClusterHealth health, NodeId leader, ReplicaSet replicas) = (placement.Health, segment.Leader.Node, segment.Replicas);
        if (!replicas.Nodes.Any(node => health.HasDiskFault(node) || health.IsLinkBroken(leader, node)))
        {
            return null;
        }

        NodeId[] responsive = [.. replicas.Nodes.Where(node => live.Contains(node) && !health.HasDiskFault(node))];
        bool canCommit = responsive.Count(node => !health.IsLinkBroken(leader, node)) >= replicas.AckQuorum;
        if (responsive.Length < replicas.SealQuorum || (canCommit && !health.HasDiskFault(leader)))
        {
            return null;
        }

        int factor = state.SettingsOf(state.FindTopic(id.Topic)!).ReplicationFactor;
        int quorum = (Math.Min(factor, placement.Reachable.Length) / 2) + 1;
        bool wouldHelp = placement.AreEnough(factor) && placement.Leaders.All(next =>
            placement.Reachable.Count(candidate => placement.CanFollow(candidate, next.Incarnation.Node)) >= quorum);
        if (!wouldHelp)
        {
            return null;
        }

        return health.HasDiskFault(leader) ? SealReason.LeaderDiskFault : SealReason.FollowersUnreachable;
    }

    private static SealReason? Reason(ClusterMetadata state, SegmentMetadata segment, Func<NodeId, TimeSpan> silence)
    {
        if (segment.Status == SegmentStatus.Sealing)
        {
            // A leader starts the seal of its own segment if a replica is corrupt, and did so before 0.2 for unreachable followers.
            return segment.Coordinator == segment.Leader ? SealReason.FollowersUnreachable : SealReason.Unfinished;
        }

        if (state.FindNode(segment.Leader.Node) is not { Status: not NodeStatus.Removed } leader)
        {
            return SealReason.LeaderRemoved;
        }

        if (leader.CurrentIncarnation != segment.Leader)
        {
            return SealReason.LeaderRestarted;
        }

        return silence(leader.Id) >= ClusterTimeouts.LeaderSilenceMax ? SealReason.LeaderSilent : null;
    }
}
