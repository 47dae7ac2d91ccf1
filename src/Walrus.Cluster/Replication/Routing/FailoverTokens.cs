using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>
/// Cancels the requests to a segment's leader after its failover. A leader with a hung disk keeps its connections but never responds.
/// All requests to one leadership share a token, so a request needs no timer of its own. Thread-safe.
/// </summary>
internal sealed class FailoverTokens(IClusterView view, PartitionWatcher watcher, TimeProvider time, CancellationToken stopping)
{
    /// <summary>The time for a response that is already in flight. Unlike a cancellation, it gives the append a definite outcome.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromMilliseconds(500);

    private readonly Lock _gate = new();
    private readonly Dictionary<(PartitionId, SegmentEpoch), CancellationToken> _tokens = [];

    /// <summary>Returns the token for requests to the leader of an open segment. It is also cancelled at shutdown.</summary>
    public CancellationToken For(PartitionId partition, SegmentMetadata open)
    {
        CancellationTokenSource source;
        CancellationToken token;
        lock (_gate)
        {
            if (_tokens.TryGetValue((partition, open.Epoch), out token))
            {
                return token;
            }

            source = CancellationTokenSource.CreateLinkedTokenSource(stopping);
            _tokens[(partition, open.Epoch)] = token = source.Token;
        }

        _ = WatchAsync(partition, open, source);
        return token;
    }

    private async Task WatchAsync(PartitionId partition, SegmentMetadata open, CancellationTokenSource source)
    {
        ClusterMetadata state = view.State;
        while (state.FindPartition(partition)?.Last is { } last && (last.Epoch == open.Epoch || last.Status != SegmentStatus.Open))
        {
            await watcher.ChangedAsync(partition, state);
            state = view.State;
        }

        lock (_gate)
        {
            _tokens.Remove((partition, open.Epoch));
        }

        // A rollover keeps the segment's epoch. Its leader still responds, so the requests keep their full timeout.
        bool hasFailedOver = state.FindPartition(partition)?.Find(open.Number) is { } ended && ended.Epoch != open.Epoch;
        await Task.Delay(hasFailedOver ? Grace : ClusterTimeouts.RouteWaitMax, time, stopping).Quietly();
        await source.CancelAsync();
        source.Dispose();
    }
}
