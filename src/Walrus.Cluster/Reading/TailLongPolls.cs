namespace Walrus.Cluster;

/// <summary>
/// Long-polls leaders for high watermark changes. Identical polls are shared, and their number is limited because they compete with reads
/// for request slots. Thread-safe.
/// </summary>
internal sealed class TailLongPolls(ISegmentPeers peers)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<(SegmentId Segment, Offset Seen), Task<bool>> _open = [];

    /// <summary>Returns true if the leader has new committed records, or false on timeout or at the poll limit. Never throws.</summary>
    public Task<bool> AskAsync(NodeId leader, WaitRequest request)
    {
        (SegmentId, Offset) key = (request.Segment, request.Seen);
        lock (_gate)
        {
            if (_open.TryGetValue(key, out Task<bool>? shared))
            {
                return shared;
            }

            if (_open.Count >= Limits.SegmentWaitsMax)
            {
                return Task.FromResult(false);
            }

            Task<bool> asking = BackgroundWork.Start(() => AskOnceAsync(leader, request));
            _open.Add(key, asking);
            return asking;
        }
    }

    private async Task<bool> AskOnceAsync(NodeId leader, WaitRequest request)
    {
        try
        {
            // The poll is shared, so one caller must not cancel it.
            ReplicaReadHeader? response = await peers.WaitAsync(leader, request, CancellationToken.None);
            return response is { } header && header.Committed > request.Seen;
        }
        finally
        {
            lock (_gate)
            {
                _open.Remove((request.Segment, request.Seen));
            }
        }
    }
}
