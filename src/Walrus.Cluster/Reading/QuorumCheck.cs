namespace Walrus.Cluster;

/// <summary>
/// Confirms a leader's claim that a segment has no more entries. A leader that was cut off or paused may have been replaced without knowing it, and lacks what
/// its successor acknowledged. So an ack quorum of replicas, the leader among them, must confirm that they have not promised the segment to a coordinator: then
/// no seal quorum had promised when they were asked, no other leader had acknowledged anything by then, and the claim was true. This is Raft's read index
/// (Ongaro, "Consensus: Bridging Theory and Practice", 6.4) for segments. Thread-safe.
/// </summary>
internal sealed class QuorumCheck(ISegmentPeers peers, Func<NodeId, bool> isLive)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<StandRequest, TaskCompletionSource<bool>?> _open = []; // Rounds in progress, with the callers that wait for the next one.

    /// <summary>Segments with a check in progress.</summary>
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
    /// True when what the leader reported before this call was true; false when it was not, or that cannot be established. Concurrent callers share a round of
    /// requests, but never one that began before their call.
    /// </summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public Task<bool> HoldsAsync(PartitionId partition, SegmentMetadata segment, CancellationToken cancellationToken)
    {
        StandRequest request = new(new SegmentId(partition, segment.Number), segment.Epoch);
        lock (_gate)
        {
            if (_open.TryAdd(request, null))
            {
                Task<bool> round = AskAsync(segment, request);
                _ = GoOnAsync(request, round, segment);
                return round.WaitAsync(cancellationToken);
            }

            return (_open[request] ??= new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously)).Task.WaitAsync(cancellationToken);
        }
    }

    /// <summary>Runs another round as long as a caller arrived during the last one.</summary>
    private async Task GoOnAsync(StandRequest request, Task<bool> round, SegmentMetadata segment)
    {
        TaskCompletionSource<bool>? callers = null;
        while (true)
        {
            await ((Task)round).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding | ConfigureAwaitOptions.ContinueOnCapturedContext);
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

    private async Task<bool> AskAsync(SegmentMetadata segment, StandRequest request)
    {
        NodeId leader = segment.Leader.Node;
        List<Task<bool?>> asked = [];
        foreach (NodeId node in segment.Replicas.Nodes)
        {
            // The own node does not see itself among those that answer; asking it costs nothing.
            if (node != leader && isLive(node))
            {
                asked.Add(peers.StandAsync(node, request, CancellationToken.None).AsTask());
            }
        }

        int missing = segment.Replicas.AckQuorum - 1;
        if (await peers.StandAsync(leader, request, CancellationToken.None) is not true)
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
