namespace Walrus.Cluster;

/// <summary>Decides which segments need a failover.</summary>
public static class FailoverPolicy
{
    /// <summary>
    /// Returns the segments whose leader has failed, restarted or been removed, and those with an unfinished seal. A seal quorum must be
    /// reachable, because otherwise the leader would be fenced in vain.
    /// </summary>
    /// <remarks>
    /// A segment is also sealed if forced removals left fewer replicas than its ack quorum. If fewer than a seal quorum remain, all of them
    /// must be reachable, so that no longer replica is overlooked.
    /// </remarks>
    /// <param name="state">The metadata.</param>
    /// <param name="silence">How long a node has been unreachable, or zero.</param>
    public static IEnumerable<SegmentToSeal> Decide(ClusterMetadata state, Func<NodeId, TimeSpan> silence)
    {
        HashSet<NodeId> live =
        [
            .. state.Nodes.Values.Where(node => node.Status != NodeStatus.Removed && silence(node.Id) == TimeSpan.Zero)
            .Select(node => node.Id),
        ];
        foreach ((PartitionId id, _, PartitionMetadata partition) in state.Partitions())
        {
            SegmentMetadata last = partition.Last;
            int left = last.Replicas.Nodes.Count(node => state.FindNode(node) is { Status: not NodeStatus.Removed });
            SealReason? why = Reason(state, last, silence) ?? (left < last.Replicas.AckQuorum ? SealReason.ReplicasRemoved : null);
            if (why is { } reason && last.Replicas.Nodes.Count(live.Contains) >= Math.Min(last.Replicas.SealQuorum, left))
            {
                yield return new SegmentToSeal(id, last, reason);
            }
        }
    }

    private static SealReason? Reason(ClusterMetadata state, SegmentMetadata segment, Func<NodeId, TimeSpan> silence)
    {
        if (segment.Status == SegmentStatus.Sealing)
        {
            return SealReason.Unfinished;
        }

        if (state.FindNode(segment.Leader.Node) is not { Status: not NodeStatus.Removed } leader)
        {
            return SealReason.LeaderRemoved;
        }

        if (leader.Life != segment.Leader)
        {
            return SealReason.LeaderRestarted;
        }

        return silence(leader.Id) >= Limits.LeaderSilenceMax ? SealReason.LeaderSilent : null;
    }
}
