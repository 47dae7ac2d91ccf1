using System.Collections.Immutable;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>
/// Serves long polls for high watermarks (<see cref="WatchRequest"/>). Stores each peer's list of watched segments, so that a poll examines
/// only the segments that have advanced. Thread-safe.
/// </summary>
internal sealed class WatchService
{
    private readonly ISegmentReplicas _replicas;
    private readonly TimeProvider _time;

    /// <summary>
    /// Each peer's watched segments. The dictionary is sorted because deterministic simulation needs a fixed iteration order, and a tuple's
    /// hash code differs between processes.
    /// </summary>
    private ImmutableSortedDictionary<(NodeId, WatchPurpose), WatchList> _byPeer =
        ImmutableSortedDictionary<(NodeId, WatchPurpose), WatchList>.Empty;

    public WatchService(ISegmentReplicas replicas, TimeProvider time)
    {
        _replicas = replicas;
        _time = time;
        replicas.Observe(OnMoved);
        replicas.SetWatchCheck(IsWatched);
    }

    /// <summary>
    /// Responds when a watched segment's high watermark has advanced, when the peer has sent a new segment list, or after the timeout.
    /// </summary>
    public async ValueTask<WatchResponse> PollAsync(NodeId from, WatchRequest request, CancellationToken cancellationToken)
    {
        (NodeId, WatchPurpose) key = (from, request.Purpose);
        WatchList? list = Volatile.Read(ref _byPeer).GetValueOrDefault(key);
        if (request.Segments.Length > 0)
        {
            WatchList created = new(request);
            _ = ImmutableInterlocked.Update(ref _byPeer, lists => lists.SetItem(key, created));
            list?.Changed.Set();
            list = created;
        }

        for (long began = _time.GetTimestamp(); list?.Version == request.Version;)
        {
            SegmentWatermark[] advanced = list.TakeAdvanced(_replicas);
            TimeSpan left = ClusterTimeouts.SegmentWaitMax - _time.GetElapsedTime(began);
            if (Volatile.Read(ref _byPeer)[key] != list)
            {
                break;
            }

            if (advanced.Length > 0 || left <= TimeSpan.Zero || cancellationToken.IsCancellationRequested)
            {
                return new WatchResponse(list.Version, advanced);
            }

            await list.Changed.WaitAsync(left, _time, cancellationToken);
        }

        return new WatchResponse(0, []);
    }

    private bool IsWatched(NodeId follower, SegmentId segment) =>
        Volatile.Read(ref _byPeer).TryGetValue((follower, WatchPurpose.Follower), out WatchList? list) && list.Contains(segment);

    private void OnMoved(SegmentId segment)
    {
        if (Volatile.Read(ref _byPeer) is { IsEmpty: false } lists)
        {
            foreach ((_, WatchList list) in lists)
            {
                list.Mark(segment);
            }
        }
    }

    private sealed class WatchList
    {
        private readonly Lock _gate = new();
        private readonly Dictionary<SegmentId, Offset> _reported = [];
        private HashSet<SegmentId> _moved = [];

        public WatchList(WatchRequest request)
        {
            Version = request.Version;
            foreach ((SegmentId segment, Offset committed) in request.Segments)
            {
                _reported[segment] = committed;
                _ = _moved.Add(segment);
            }
        }

        public long Version { get; }

        public AsyncResetEvent Changed { get; } = new();

        public bool Contains(SegmentId segment)
        {
            lock (_gate)
            {
                return _reported.ContainsKey(segment);
            }
        }

        public void Mark(SegmentId segment)
        {
            lock (_gate)
            {
                if (_reported.ContainsKey(segment) && _moved.Add(segment))
                {
                    Changed.Set();
                }
            }
        }

        public SegmentWatermark[] TakeAdvanced(ISegmentReplicas replicas)
        {
            HashSet<SegmentId> moved;
            lock (_gate)
            {
                Changed.Reset();
                (moved, _moved) = (_moved, []);
            }

            // Read the high watermarks without holding _gate, because each replica takes its own lock.
            List<SegmentWatermark> advanced = [.. moved.Select(id => new SegmentWatermark(id, replicas.Find(id)?.Committed ?? default))];
            lock (_gate)
            {
                _ = advanced.RemoveAll(entry => entry.Committed <= _reported[entry.Segment]);
                advanced.ForEach(entry => _reported[entry.Segment] = entry.Committed);
            }

            return [.. advanced];
        }
    }
}
