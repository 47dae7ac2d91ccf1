namespace Walrus.Cluster;

/// <summary>Which segments to seal because no leader writes them any more. Pure.</summary>
public static class FailoverPolicy
{
    /// <summary>
    /// Open segments whose leader is no longer what it was or does not answer, and segments that are being sealed: by which node does not matter, because the
    /// caller is the one controller there is. Only those of which a seal quorum of replicas answers: beginning with fewer would fence the leader off to no
    /// purpose. In the order of partitions.
    /// </summary>
    /// <remarks>
    /// A node that still holds an open segment is removed only by force, which is the operator's word that its copies are lost. When that leaves fewer replicas
    /// than acknowledge an entry, the segment takes nothing any more, whichever node leads it, and its leader cannot roll it over: it is sealed, too. When it
    /// leaves fewer than a seal quorum, all that are left must answer: no copy that may be longer is passed over, because the others were given up by the
    /// operator, never for their silence.
    /// </remarks>
    /// <param name="state">The metadata.</param>
    /// <param name="silence">For how long a node has not answered, zero for one that does.</param>
    public static IEnumerable<SegmentToSeal> Decide(ClusterMetadata state, Func<NodeId, TimeSpan> silence)
    {
        HashSet<NodeId> live = [.. state.Nodes.Values.Where(node => node.Status != NodeStatus.Removed && silence(node.Id) == TimeSpan.Zero).Select(node => node.Id)];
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
