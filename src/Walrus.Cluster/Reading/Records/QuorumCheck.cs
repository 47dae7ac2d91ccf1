using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>
/// Confirms that a segment's leader is still the leader, like ReadIndex (Raft thesis 6.4). A partitioned or paused leader may have been
/// replaced without knowing it. If a majority of replicas, including the leader, still accept that leader, no failover can have completed,
/// so no successor has acknowledged a write. Thread-safe.
/// </summary>
internal sealed class QuorumCheck(ISegmentPeers peers, Func<NodeId, bool> isLive)
{
    private readonly Lock _gate = new();
    // The leadership checks in flight. A non-null value is awaited by callers that arrived during a check and need the next one.
    private readonly Dictionary<ConfirmLeaderRequest, TaskCompletionSource<bool>?> _open = [];

    /// <summary>The number of segments whose leadership is being confirmed right now.</summary>
    public int Open
    {
        get
        {
            lock (_gate)
            {
                return _open.Count;
            }
        }
    }

    /// <summary>
    /// Returns true if the segment's leader is confirmed. Concurrent callers share one round of requests to the replicas, but a caller
    /// never uses a round that started before its call.
    /// </summary>
    public Task<bool> HoldsAsync(PartitionId partition, SegmentMetadata segment, CancellationToken cancellationToken)
    {
        ConfirmLeaderRequest request = new(new SegmentId(partition, segment.Number), segment.Epoch);
        lock (_gate)
        {
            if (_open.TryAdd(request, null))
            {
                Task<bool> round = AskAsync(segment, request);
                if (round.IsCompleted)
                {
                    _open.Remove(request); // A leader without followers has confirmed itself, and no other caller waits.
                    return round;
                }

                _ = RunRoundsAsync(request, round, segment);
                return round.WaitAsync(cancellationToken);
            }

            return (_open[request] ??= new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously))
                .Task.WaitAsync(cancellationToken);
        }
    }

    /// <summary>
    /// Repeats the round of leadership confirmation requests for as long as new callers arrived during the previous round.
    /// </summary>
    private async Task RunRoundsAsync(ConfirmLeaderRequest request, Task<bool> round, SegmentMetadata segment)
    {
        TaskCompletionSource<bool>? callers = null;
        while (true)
        {
            await ((Task)round).ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding
                    | ConfigureAwaitOptions.ContinueOnCapturedContext);
            callers?.SetFromTask(round);
            lock (_gate)
            {
                _open.Remove(request, out callers);
                if (callers is null)
                {
                    return;
                }

                _open.Add(request, null);
                round = AskAsync(segment, request);
            }
        }
    }

    private async Task<bool> AskAsync(SegmentMetadata segment, ConfirmLeaderRequest request)
    {
        NodeId leader = segment.Leader.Node;
        List<Task<bool?>> asked = [];
        foreach (NodeId node in segment.Replicas.Nodes)
        {
            // Query the live followers in parallel with the leader.
            if (node != leader && isLive(node))
            {
                asked.Add(peers.ConfirmLeaderAsync(node, request, CancellationToken.None).AsTask());
            }
        }

        int missing = segment.Replicas.AckQuorum - 1;
        if (await peers.ConfirmLeaderAsync(leader, request, CancellationToken.None) is not true)
        {
            return false;
        }

        while (missing > 0 && asked.Count >= missing)
        {
            Task<bool?> answered = await Task.WhenAny(asked);
            _ = asked.Remove(answered);
            missing -= await answered is true ? 1 : 0;
        }

        return missing <= 0;
    }
}
