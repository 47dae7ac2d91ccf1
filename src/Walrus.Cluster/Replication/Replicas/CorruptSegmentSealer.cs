using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>
/// Starts the seal of each open segment whose local replica is corrupt. The failover controller completes the seal, and
/// <see cref="GapFiller"/> then replaces the replica. A rollover would not do, because it never ends if the corrupt batch is not committed.
/// </summary>
internal sealed class CorruptSegmentSealer(IClusterView view, IMetadataProposer proposer, SegmentHost segments, TimeProvider time)
{
    /// <summary>
    /// True if the seal can end, and an intact replica can then repair this one. Otherwise the segment stays open, because a seal that
    /// waits stops all reads and writes.
    /// </summary>
    /// <param name="segment">The segment.</param>
    /// <param name="own">The node with the corrupt replica.</param>
    /// <param name="upToDate">If that node leads, the followers that have every committed record.</param>
    /// <param name="isLive">Identifies reachable nodes.</param>
    public static bool ShouldSeal(SegmentMetadata segment, NodeId own, NodeId[] upToDate, Func<NodeId, bool> isLive)
    {
        NodeId[] sources = segment.Leader.Node == own ? upToDate : [segment.Leader.Node];
        int reachable = segment.Replicas.Nodes.Count(node => node == own || isLive(node));
        return segment.Status == SegmentStatus.Open && sources.Any(isLive) && reachable >= segment.Replicas.SealQuorum;
    }

    /// <summary>Runs until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(GapFiller.RepairInterval, time, cancellationToken);
            foreach (SegmentId id in segments.Damaged)
            {
                if (view.State.FindPartition(id.Partition)?.Find(id.Number) is { } segment
                    && ShouldSeal(segment, view.Own.Node, segments.FindUpToDate(id), view.IsLive))
                {
                    // The next round sees whether the proposal took effect.
                    _ = await proposer.ProposeAsync(new BeginSeal(id.Partition, id.Number, segment.Epoch, view.Own), cancellationToken);
                }
            }
        }
    }
}
