using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>
/// Wakes the appends that wait for a partition's metadata to change. A change to one partition does not wake the appends of the others.
/// Thread-safe.
/// </summary>
internal sealed class PartitionWatcher(IClusterView view, CancellationToken stop)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<PartitionId, TaskCompletionSource> _waiting = [];
    private bool _isWatching;

    /// <summary>
    /// Completes when the partition or the cluster's nodes differ from <paramref name="seen"/>. Never completes after shutdown.
    /// </summary>
    public Task ChangedAsync(PartitionId partition, ClusterMetadata seen)
    {
        ClusterMetadata state;
        TaskCompletionSource? changed;
        bool isFirst;
        lock (_gate)
        {
            state = view.State;
            if (!ReferenceEquals(seen.Nodes, state.Nodes)
                || !ReferenceEquals(seen.FindPartition(partition), state.FindPartition(partition)))
            {
                return Task.CompletedTask;
            }

            if (!_waiting.TryGetValue(partition, out changed))
            {
                _waiting[partition] = changed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            }

            isFirst = !_isWatching;
            _isWatching = true;
        }

        if (isFirst)
        {
            _ = WatchAsync(state);
        }

        return changed.Task;
    }

    /// <summary>Follows the metadata until no partition is waited for.</summary>
    private async Task WatchAsync(ClusterMetadata known)
    {
        while (true)
        {
            await view.ChangedAsync(known, stop).Quietly();
            lock (_gate)
            {
                ClusterMetadata state = view.State;
                IEnumerable<PartitionId> changed = ReferenceEquals(known.Nodes, state.Nodes)
                    ? state.PartitionsChangedSince(known)
                    : [.. _waiting.Keys];
                foreach (PartitionId partition in changed)
                {
                    if (_waiting.Remove(partition, out TaskCompletionSource? waiter))
                    {
                        waiter.SetResult();
                    }
                }

                known = state;
                if (_waiting.Count == 0 || stop.IsCancellationRequested)
                {
                    _isWatching = false;
                    return;
                }
            }
        }
    }
}
