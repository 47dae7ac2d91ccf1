namespace Walrus.Cluster;

/// <summary>Waits for new committed records by watching the local replica, long-polling the leader and watching the metadata.</summary>
internal sealed class CommittedWait(IClusterView view, ISegmentPeers peers, ISegmentReplicas replicas, TimeProvider time)
{
    private readonly TailLongPolls _longPolls = new(peers);

    /// <summary>See <see cref="IPartitionReader.WaitAsync"/>.</summary>
    public async ValueTask UntilAsync(PartitionId partition, Offset from, CancellationToken cancellationToken)
    {
        ClusterMetadata state = view.State;
        if (state.FindPartition(partition) is not { } chain || chain.At(from) is not { IsSealed: false } segment)
        {
            return;
        }

        SegmentId id = new(partition, segment.Number);
        NodeIncarnation own = view.Own;
        ReplicaExtent? here = replicas.Find(id);
        if (here?.Committed > from)
        {
            return;
        }

        using CancellationTokenSource others = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        List<Task> waits = [Task.Delay(Limits.SegmentWaitMax, time, others.Token), ChangedAsync(partition, chain, state, others.Token)];
        if (here is not null)
        {
            waits.Add(MoreHereAsync(id, from, others.Token));
        }

        if (segment.Leader != own)
        {
            waits.Add(AskLeaderAsync(segment.Leader.Node, new WaitRequest(id, from, Limits.SegmentWaitMax), others.Token));
        }
        else if (here is null)
        {
            waits.Add(Task.Delay(Limits.SegmentWaitRetry, time, others.Token));
        }

        await Task.WhenAny(waits);
        await others.CancelAsync();

        // Ignore failures here. The next read reports them.
        await Task.WhenAll(waits).Quietly();
        cancellationToken.ThrowIfCancellationRequested();
    }

    /// <summary>Completes when the partition's metadata changes.</summary>
    private async Task ChangedAsync(
        PartitionId partition, PartitionMetadata seen, ClusterMetadata state, CancellationToken cancellationToken)
    {
        while (ReferenceEquals(state.FindPartition(partition), seen))
        {
            await view.ChangedAsync(state, cancellationToken);
            state = view.State;
        }
    }

    /// <summary>
    /// Waits for the local replica's high watermark to pass <paramref name="from"/>. If the wait ends without new records, for example
    /// because the segment was closed, adds a delay so that the caller does not spin.
    /// </summary>
    private async Task MoreHereAsync(SegmentId segment, Offset from, CancellationToken cancellationToken)
    {
        await replicas.CommittedBeyondAsync(segment, from, cancellationToken);
        if (replicas.Find(segment) is not { } here || here.Committed <= from)
        {
            await Task.Delay(Limits.SegmentWaitRetry, time, cancellationToken);
        }
    }

    /// <summary>Long-polls the leader. Delays if it reports no new records, to avoid spinning.</summary>
    private async Task AskLeaderAsync(NodeId leader, WaitRequest request, CancellationToken cancellationToken)
    {
        bool hasMore =
            view.IsLive(leader) && leader != view.Own.Node && await _longPolls.AskAsync(leader, request).WaitAsync(cancellationToken);
        if (!hasMore)
        {
            await Task.Delay(Limits.SegmentWaitRetry, time, cancellationToken);
        }
    }
}
