using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>Reassigns a sealed segment: copies it to the new replicas, then proposes the new replica set.</summary>
internal sealed class ReassignmentOperation(
    IClusterView view, IMetadataProposer proposer, ISegmentPeers peers, RepairLog log, TimeProvider time)
{
    /// <summary>Whether all of the new replica set, and not only a majority, must be complete before a replica is dropped.</summary>
    public bool RequiresAllReplicas { get; init; }

    /// <summary>Runs the reassignment. Returns true if it was committed or is no longer needed, and false if it failed.</summary>
    public async Task<bool> RunAsync(ReplicaMove move, CancellationToken cancellationToken)
    {
        long start = time.GetTimestamp();
        if (Present(move) is null)
        {
            return true; // The segment changed since planning. The next scan replans it.
        }

        // Also bring the reachable replicas that stay in the set up to date, so that dropping the others cannot lose records.
        foreach (NodeId node in move.Wanted.Nodes.Where(node => !move.Expected.Contains(node) || view.IsLive(node)))
        {
            if (await CopyAsync(move, node, cancellationToken) is { } reason)
            {
                log.NotMoved(move, reason);
                return false;
            }
        }

        if (await LacksAsync(move, cancellationToken) is { } missing)
        {
            log.NotMoved(move, missing);
            return false;
        }

        ProposalOutcome outcome = await proposer.ProposeAsync(
            new SetReplicas(move.Segment.Partition, move.Segment.Number, move.Expected, move.Wanted), cancellationToken);
        if (outcome.IsSuccess)
        {
            log.Moved(move, time.GetElapsedTime(start));
            return true;
        }

        log.NotMoved(move, outcome.Describe());
        return false;
    }

    /// <summary>
    /// Returns null if the reassignment may drop the old replicas, and otherwise an error message. The nodes of the new replica set must
    /// confirm again that their replicas are complete, because a disk may have failed during the copy.
    /// </summary>
    private async ValueTask<string?> LacksAsync(ReplicaMove move, CancellationToken cancellationToken)
    {
        if (move.Expected.Nodes.All(move.Wanted.Contains))
        {
            return null;
        }

        int whole = 0;
        foreach (NodeId node in move.Wanted.Nodes.Where(view.IsLive))
        {
            NodeId source = Sources(move, node).FirstOrDefault(node);
            CopyResponse? response = await peers.CopyAsync(node, new CopyRequest(move.Segment, source, move.SealedEnd), cancellationToken);
            whole += response is { Progress: CopyProgress.Whole } ? 1 : 0;
        }

        int required = RequiresAllReplicas ? move.Wanted.Count : move.Wanted.AckQuorum;
        return whole >= required
            ? null
            : $"the old replicas are kept until {required} of the {move.Wanted.Count} target replicas are known to be "
                + $"complete; so far {whole} {(whole == 1 ? "is" : "are")}";
    }

    /// <summary>Makes <paramref name="node"/> complete its replica. Returns null on success, or an error message.</summary>
    private async ValueTask<string?> CopyAsync(ReplicaMove move, NodeId node, CancellationToken cancellationToken)
    {
        NodeId[] sources = [.. Sources(move, node)];
        int turn = 0;
        int failures = 0;
        do
        {
            if (Present(move) is null)
            {
                return "the segment's metadata changed during the reassignment";
            }

            // If there is no other node to copy from, the node is its own source and only verifies that its replica is complete.
            NodeId source = sources.Length > 0 ? sources[turn % sources.Length] : node;
            CopyResponse? response = await peers.CopyAsync(node, new CopyRequest(move.Segment, source, move.SealedEnd), cancellationToken);
            switch (response?.Progress)
            {
                case CopyProgress.Whole:
                    return null;
                case CopyProgress.UnderWay:
                    failures = 0;
                    break;
                case CopyProgress.SourceFailed:
                    failures++;
                    turn++;
                    break;
                default:
                    return $"node {node} cannot copy the segment now";
            }
        }
        while (failures < sources.Length);

        return $"node {node} cannot fetch the segment from any replica";
    }

    /// <summary>Returns the live replicas that <paramref name="node"/> can copy from.</summary>
    private IEnumerable<NodeId> Sources(ReplicaMove move, NodeId node) =>
        move.Expected.Nodes.Where(source => source != node && view.IsLive(source));

    /// <summary>
    /// Returns the segment's metadata, or null if the segment was deleted or its replica set changed since the move was planned.
    /// </summary>
    private SegmentMetadata? Present(ReplicaMove move) =>
        view.State.FindPartition(move.Segment.Partition)?.Find(move.Segment.Number) is { } segment && segment.Replicas.Equals(move.Expected)
            ? segment
            : null;
}
