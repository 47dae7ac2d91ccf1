using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>
/// Keeps one long poll in flight for the high watermarks of all watched segments of one leader. Sends the list of segments only when it has
/// changed or the leader may have lost it. Thread-safe.
/// </summary>
internal sealed class LeaderPoll(NodeId leader, WatchPurpose purpose, ISegmentPeers peers, IWatermarkSink sink, TimeProvider time)
{
    /// <summary>
    /// The pause between polls when this node is a follower. If replication to this node stalls, its readers learn of new records up to
    /// this much later.
    /// </summary>
    public static readonly TimeSpan FollowerInterval = TimeSpan.FromSeconds(1);

    public static readonly TimeSpan FailureBackoff = TimeSpan.FromMilliseconds(500);

    /// <summary>The minimum time between two sends of the segment list, so that segments added one by one share a request.</summary>
    private static readonly TimeSpan ListInterval = TimeSpan.FromMilliseconds(10);

    private readonly Lock _gate = new();
    private readonly Dictionary<SegmentId, Offset> _known = [];
    private readonly AsyncResetEvent _listChanged = new();
    private long _version;
    private bool _isRunning;

    /// <summary>Adds a segment. Returns false if the list is full.</summary>
    public bool TryAdd(SegmentWatermark known)
    {
        lock (_gate)
        {
            if (_known.Count >= WatchRequest.SegmentsMax)
            {
                return false;
            }

            _known[known.Segment] = known.Committed;
            _listChanged.Set();
            if (!_isRunning)
            {
                _isRunning = true;
                _ = BackgroundWork.Start(RunAsync);
            }

            return true;
        }
    }

    /// <summary>Stops watching a segment. The leader is sent the shortened list only after it next reports that segment.</summary>
    public void Remove(SegmentId segment)
    {
        lock (_gate)
        {
            _ = _known.Remove(segment);
        }
    }

    private async Task RunAsync()
    {
        long listedAt = 0;
        while (NextRequest() is { } request)
        {
            listedAt = request.Segments.Length > 0 ? time.GetTimestamp() : listedAt;
            Task<WatchResponse?> poll = peers.WatchAsync(leader, request, CancellationToken.None).AsTask();

            // If the segment list changes, abandon the poll; the leader ends it when the new list arrives. No update is lost, because the
            // new list includes the high watermarks that this node has seen.
            bool hasFailed = await Task.WhenAny(poll, _listChanged.WhenSet) == poll && !Apply(request, await poll);
            TimeSpan pause = purpose == WatchPurpose.Follower ? FollowerInterval
                : hasFailed ? FailureBackoff
                : _listChanged.WhenSet.IsCompleted ? ListInterval - time.GetElapsedTime(listedAt)
                : TimeSpan.Zero;
            await Task.Delay(pause > TimeSpan.Zero ? pause : TimeSpan.Zero, time, CancellationToken.None);
        }
    }

    private WatchRequest? NextRequest()
    {
        lock (_gate)
        {
            _isRunning = _known.Count > 0;
            bool isChanged = _listChanged.WhenSet.IsCompleted;
            _listChanged.Reset();
            return !_isRunning ? null
                : isChanged ? new WatchRequest(purpose, ++_version, [.. _known.Select(static it => new SegmentWatermark(it.Key, it.Value))])
                : new WatchRequest(purpose, _version, []);
        }
    }

    /// <summary>
    /// Reports the new high watermarks, or the poll's failure, to the <see cref="IWatermarkSink"/>. Returns false if the poll failed.
    /// </summary>
    private bool Apply(WatchRequest request, WatchResponse? response)
    {
        SegmentWatermark[] advanced = response?.Advanced ?? [];
        SegmentId[] failed;
        lock (_gate)
        {
            failed = response is null ? [.. _known.Keys] : [];
            if (response?.Version != request.Version)
            {
                _listChanged.Set();
            }

            foreach ((SegmentId segment, Offset committed) in advanced)
            {
                if (_known.TryGetValue(segment, out Offset known))
                {
                    _known[segment] = Offset.Max(known, committed);
                }
                else
                {
                    _listChanged.Set();
                }
            }
        }

        Array.ForEach(advanced, entry => sink.Advance(entry.Segment, entry.Committed));
        Array.ForEach(failed, sink.Fail);
        return response is not null;
    }
}
