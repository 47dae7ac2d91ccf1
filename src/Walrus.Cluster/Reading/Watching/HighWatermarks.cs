using System.Collections.Concurrent;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>Receives the changes of subscribed partitions.</summary>
internal interface IPartitionListener
{
    /// <summary>Called under a lock, often on the commit path. Must not block.</summary>
    void OnChanged(PartitionId partition);
}

/// <summary>
/// Tracks the high watermarks of the partitions that readers on this node watch. Local replicas, remote leaders and the metadata report
/// their changes here, so an idle partition needs no request, timer or task of its own. Thread-safe.
/// </summary>
internal sealed class HighWatermarks : IWatermarkSink
{
    private readonly Lock _gate = new();

    /// <summary>
    /// The watched partitions. Changed only under the lock. The commit path reads this dictionary without the lock, so that commits to
    /// unwatched partitions never contend for the lock.
    /// </summary>
    private readonly ConcurrentDictionary<PartitionId, Entry> _entries = [];
    private readonly Dictionary<TopicId, HashSet<PartitionId>> _byTopic = [];
    private readonly AsyncResetEvent _unused = new();
    private readonly IClusterView _view;
    private readonly ISegmentReplicas _replicas;
    private readonly RemoteWatermarks _remote;
    private volatile ClusterMetadata _state = ClusterMetadata.Empty;
    private bool _isFollowingMetadata;

    public HighWatermarks(IClusterView view, ISegmentPeers peers, ISegmentReplicas replicas, TimeProvider time)
    {
        _view = view;
        _replicas = replicas;
        _remote = new RemoteWatermarks(peers, this, time);
        replicas.Observe(ReadLocalReplica);
    }

    /// <summary>The number of watched partitions.</summary>
    public int Count => _entries.Count;

    public void Subscribe(PartitionId partition, IPartitionListener listener)
    {
        ApplyMetadata();
        SegmentId? opened = null;
        lock (_gate)
        {
            if (!_entries.TryGetValue(partition, out Entry? entry))
            {
                _entries[partition] = entry = new Entry(partition);
                _ = _byTopic.TryAdd(partition.Topic, []);
                _ = _byTopic[partition.Topic].Add(partition);
                opened = Track(entry, _state);
            }

            entry.Listeners.Add(listener);
            if (!_isFollowingMetadata)
            {
                _isFollowingMetadata = true;
                _ = BackgroundWork.Start(FollowMetadataAsync);
            }
        }

        if (opened is { } segment)
        {
            ReadLocalReplica(segment);
        }
    }

    public void Unsubscribe(PartitionId partition, IPartitionListener listener)
    {
        lock (_gate)
        {
            Entry entry = _entries[partition];
            if (entry.Listeners.Remove(listener) && entry.Listeners.Count == 0)
            {
                entry.Poll?.Dispose();
                _ = _entries.TryRemove(partition, out _);
                if (_byTopic[partition.Topic].Remove(partition) && _byTopic[partition.Topic].Count == 0)
                {
                    _ = _byTopic.Remove(partition.Topic);
                }

                if (_byTopic.Count == 0)
                {
                    _unused.Set();
                }
            }
        }
    }

    /// <summary>Returns a watched partition's state, or null if the partition does not exist.</summary>
    public PartitionTail? Find(PartitionId partition)
    {
        lock (_gate)
        {
            return _entries.GetValueOrDefault(partition) is { Metadata: { } metadata } entry
                ? new PartitionTail(metadata, entry.HighWatermark, entry.LeaderFailures)
                : null;
        }
    }

    /// <inheritdoc/>
    public void Advance(SegmentId segment, Offset committed)
    {
        lock (_gate)
        {
            if (FindEntry(segment) is { } entry && committed > entry.HighWatermark)
            {
                entry.HighWatermark = committed;
                entry.Notify();
            }
        }
    }

    /// <inheritdoc/>
    public void Fail(SegmentId segment)
    {
        lock (_gate)
        {
            if (FindEntry(segment) is { } entry)
            {
                entry.LeaderFailures++;
                entry.Notify();
            }
        }
    }

    /// <summary>
    /// Notifies the watchers of partitions whose metadata has changed. Readers also call this method, so that they see every change that
    /// this node has applied.
    /// </summary>
    public void ApplyMetadata()
    {
        if (ReferenceEquals(_state, _view.State))
        {
            return;
        }

        List<SegmentId> opened = [];
        lock (_gate)
        {
            (ClusterMetadata before, ClusterMetadata state) = (_state, _view.State);
            foreach ((TopicId topic, HashSet<PartitionId> partitions) in _byTopic)
            {
                bool isUnchanged = ReferenceEquals(before.FindTopic(topic), state.FindTopic(topic));
                foreach (PartitionId id in isUnchanged ? [] : partitions)
                {
                    Entry entry = _entries[id];
                    if (!ReferenceEquals(entry.Metadata, state.FindPartition(id)) && Track(entry, state) is { } segment)
                    {
                        opened.Add(segment);
                    }
                }
            }

            _state = state;
        }

        opened.ForEach(ReadLocalReplica);
    }

    /// <summary>
    /// Updates a watched partition's entry to track the partition's last segment. Returns that segment's ID if it differs from the
    /// previously tracked segment, and otherwise null. The caller must hold the lock.
    /// </summary>
    private SegmentId? Track(Entry entry, ClusterMetadata state)
    {
        SegmentMetadata? before = entry.Metadata?.Last;
        entry.Metadata = state.FindPartition(entry.Id);
        entry.Notify();
        if (entry.Metadata is not { Last: var last } metadata)
        {
            entry.Poll?.Dispose();
            entry.Poll = null;
            return null;
        }

        SegmentId segment = new(entry.Id, last.Number);
        bool isNew = before?.Number != last.Number;
        entry.HighWatermark = Offset.Max(isNew ? last.Base : entry.HighWatermark, metadata.Start);
        if (isNew || before!.Leader != last.Leader)
        {
            entry.Poll?.Dispose();
            WatchPurpose purpose = last.Replicas.Contains(_view.Own.Node) ? WatchPurpose.Follower : WatchPurpose.NoReplica;
            entry.Poll = last.Leader.Node == _view.Own.Node
                ? null
                : _remote.Watch(last.Leader.Node, purpose, new SegmentWatermark(segment, entry.HighWatermark));
        }

        return isNew ? segment : null;
    }

    /// <summary>
    /// Advances a watched partition's high watermark from the local replica. Call without this object's lock, because replicas take their
    /// own locks.
    /// </summary>
    private void ReadLocalReplica(SegmentId segment)
    {
        if (_entries.ContainsKey(segment.Partition) && _replicas.Find(segment) is { } extent)
        {
            Advance(segment, extent.Committed);
        }
    }

    private Entry? FindEntry(SegmentId segment) =>
        _entries.GetValueOrDefault(segment.Partition) is { } entry && entry.Metadata?.Last.Number == segment.Number ? entry : null;

    private async Task FollowMetadataAsync()
    {
        using CancellationTokenSource stop = new();
        while (IsUsed())
        {
            _ = await Task.WhenAny(_view.ChangedAsync(_state, stop.Token), _unused.WhenSet);
            ApplyMetadata();
        }

        await stop.CancelAsync();
    }

    private bool IsUsed()
    {
        lock (_gate)
        {
            _unused.Reset();
            return _isFollowingMetadata = _byTopic.Count > 0;
        }
    }

    private sealed class Entry(PartitionId id)
    {
        public PartitionId Id => id;

        public List<IPartitionListener> Listeners { get; } = new(1);

        /// <summary>Null if the partition does not exist.</summary>
        public PartitionMetadata? Metadata { get; set; }

        public Offset HighWatermark { get; set; }

        public int LeaderFailures { get; set; }

        /// <summary>The subscription to the remote leader's high watermark. Null if this node is the leader.</summary>
        public IDisposable? Poll { get; set; }

        public void Notify()
        {
            foreach (IPartitionListener listener in Listeners)
            {
                listener.OnChanged(id);
            }
        }
    }
}
