using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Replication;

/// <summary>
/// Tracks the unsealed segments in which this node may lack records that were written before it started. Each one is followed until the
/// replica reaches a log end that its leader had after the start, or until it is sealed and repair takes over. Thread-safe.
/// </summary>
internal sealed class StartupCatchUp(ReplicaCatalog catalog, IClusterView view, ISegmentPeers peers, TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);

    private readonly Lock _gate = new();
    private readonly Dictionary<SegmentId, Offset> _targets = [];
    private SegmentId[]? _behind;

    /// <summary>Returns the segments that are not caught up yet, or null while the metadata is older than this node's start.</summary>
    public IReadOnlyList<SegmentId>? FindBehind()
    {
        lock (_gate)
        {
            ClusterMetadata state = catalog.Metadata;
            if (!catalog.IncludesThisIncarnation(state))
            {
                return null;
            }

            IEnumerable<SegmentId> candidates = _behind ?? state.Partitions()
                .Where(item => item.Partition.Last.Replicas is { Count: > 1 } replicas && replicas.Contains(catalog.Own.Node))
                .Select(static item => new SegmentId(item.Id, item.Partition.Last.Number));
            _behind = [.. candidates.Where(IsBehind)];
            return _behind;
        }
    }

    /// <summary>Queries the leaders, and completes when every segment is caught up.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        for (IReadOnlyList<SegmentId>? behind = FindBehind(); behind is not []; behind = FindBehind())
        {
            await FindTargetsAsync(behind ?? [], cancellationToken);
            await Task.Delay(Interval, time, cancellationToken);
        }

        _targets.Clear();
        _targets.TrimExcess();
    }

    private bool IsBehind(SegmentId id)
    {
        // The catalog publishes a seal only after the repair of the missing records is scheduled.
        if (catalog.FindSegment(id) is not { IsSealed: false } segment || segment.Leader == catalog.Own)
        {
            return false;
        }

        // A failover does not trust a replica that was lost with the disk, even once it is filled. Its leader rolls the segment over.
        if (catalog.FindReplica(id) is not { } replica || replica is { IsDoubted: true, WasLoaded: false })
        {
            return true;
        }

        return !_targets.TryGetValue(id, out Offset target) || replica.End < target;
    }

    private async Task FindTargetsAsync(IReadOnlyList<SegmentId> segments, CancellationToken cancellationToken)
    {
        SegmentId[] unknown = [.. segments.Where(segment => !_targets.ContainsKey(segment))];
        Offset?[] ends = await Task.WhenAll(unknown.Select(segment => FindLeaderEndAsync(segment, cancellationToken)));
        lock (_gate)
        {
            foreach ((SegmentId segment, Offset? end) in unknown.Zip(ends))
            {
                if (end is { } target)
                {
                    _targets[segment] = target;
                }
            }
        }
    }

    /// <summary>Returns null if the leader does not respond, or has restarted. A failover then determines the end.</summary>
    private async Task<Offset?> FindLeaderEndAsync(SegmentId id, CancellationToken cancellationToken)
    {
        if (catalog.FindSegment(id) is not { Status: SegmentStatus.Open, Leader: var leader }
            || view.State.FindNode(leader.Node)?.CurrentIncarnation != leader
            || !view.CanLead(leader.Node))
        {
            return null;
        }

        ReplicaEnds? ends = await peers.FindEndsAsync(leader.Node, id, cancellationToken);
        return ends?.LogEnd;
    }
}
