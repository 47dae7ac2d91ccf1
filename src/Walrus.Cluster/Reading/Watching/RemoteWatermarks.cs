using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>Receives the results of polling remote leaders. Never called under a poller's lock.</summary>
internal interface IWatermarkSink
{
    /// <summary>
    /// Records a segment's new high watermark. Does nothing unless the value is higher and the segment is the last of a watched partition.
    /// </summary>
    void Advance(SegmentId segment, Offset committed);

    /// <summary>Records that the segment's leader did not respond.</summary>
    void Fail(SegmentId segment);
}

/// <summary>Polls the high watermarks of segments that other nodes lead. The caller serializes calls to <see cref="Watch"/>.</summary>
internal sealed class RemoteWatermarks(ISegmentPeers peers, IWatermarkSink sink, TimeProvider time)
{
    /// <summary>
    /// Maximum long polls for high watermarks that a node has in flight to segment leaders. Further readers poll periodically.
    /// </summary>
    public const int SegmentWaitsMax = 1_024;

    /// <summary>Delay before a segment leader is polled again, after a response in which its high watermark had not advanced.</summary>
    public static readonly TimeSpan SegmentWaitRetry = TimeSpan.FromMilliseconds(100);

    private readonly Dictionary<(NodeId, WatchPurpose), LeaderPoll> _polls = [];
    private int _singlePolls;

    /// <summary>
    /// Polls a segment's leader and reports each high watermark above <paramref name="known"/>, until the result is disposed.
    /// </summary>
    public IDisposable Watch(NodeId leader, WatchPurpose purpose, SegmentWatermark known)
    {
        if (!_polls.TryGetValue((leader, purpose), out LeaderPoll? poll))
        {
            _polls[(leader, purpose)] = poll = new LeaderPoll(leader, purpose, peers, sink, time);
        }

        if (poll.TryAdd(known))
        {
            return new Registration(() => poll.Remove(known.Segment));
        }

        Registration single = new(static () => { });
        _ = BackgroundWork.Start(() => PollSingleAsync(leader, purpose, known, single));
        return single;
    }

    /// <summary>Polls the high watermark of a segment that does not fit into the list of its leader's poll.</summary>
    private async Task PollSingleAsync(NodeId leader, WatchPurpose purpose, SegmentWatermark known, Registration registration)
    {
        (SegmentId segment, Offset seen) = known;
        while (!registration.IsDisposed)
        {
            // Long polls and reads share a limited number of request slots. When too many polls are in flight, send this one with no wait
            // time.
            TimeSpan wait = Interlocked.Increment(ref _singlePolls) <= SegmentWaitsMax ? ClusterTimeouts.SegmentWaitMax : TimeSpan.Zero;
            ReplicaReadHeader? response = await peers.WaitAsync(leader, new WaitRequest(segment, seen, wait), CancellationToken.None);
            _ = Interlocked.Decrement(ref _singlePolls);
            bool hasAdvanced = response?.Committed > seen;
            if (response is { } header)
            {
                seen = Offset.Max(seen, header.Committed);
                sink.Advance(segment, seen);
            }
            else
            {
                sink.Fail(segment);
            }

            TimeSpan pause = purpose == WatchPurpose.Follower ? LeaderPoll.FollowerInterval
                : response is null ? LeaderPoll.FailureBackoff
                : hasAdvanced ? TimeSpan.Zero
                : SegmentWaitRetry;
            await Task.Delay(pause, time, CancellationToken.None);
        }
    }

    private sealed class Registration(Action remove) : IDisposable
    {
        private volatile bool _isDisposed;

        public bool IsDisposed => _isDisposed;

        public void Dispose()
        {
            _isDisposed = true;
            remove();
        }
    }
}
