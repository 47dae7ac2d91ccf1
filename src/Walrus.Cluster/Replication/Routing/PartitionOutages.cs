using System.Collections.Concurrent;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>Tracks for how long each partition has rejected all appends for lack of a leader or of followers. Thread-safe.</summary>
internal sealed class PartitionOutages(IClusterView view, TimeProvider time)
{
    /// <summary>Longer than a failover, and than the retry backoff of Kafka clients.</summary>
    public static readonly TimeSpan LastingAfter = TimeSpan.FromSeconds(3);

    private readonly ConcurrentDictionary<PartitionId, Outage> _outages = new();
    private long _sweptAt = time.GetTimestamp();

    private TimeSpan Threshold => view.Timeouts.Scale(LastingAfter);

    /// <summary>True if the partition's outage has outlasted a failover, or if the leader is behind a broken link.</summary>
    public bool IsLasting(PartitionId partition) =>
        Find(partition) is { } outage && (time.GetElapsedTime(outage.Began) >= Threshold || IsLinkBroken(partition));

    public void OnRejected(PartitionId partition, SegmentNumber segment)
    {
        long now = time.GetTimestamp();
        _outages[partition] = new Outage(segment, Find(partition)?.Began ?? now, now);
        if (time.GetElapsedTime(Volatile.Read(ref _sweptAt)) >= Threshold)
        {
            Volatile.Write(ref _sweptAt, now);
            foreach (KeyValuePair<PartitionId, Outage> ended in _outages.Where(pair => Find(pair.Key) is null))
            {
                _outages.TryRemove(ended);
            }
        }
    }

    public void OnAccepted(PartitionId partition) => _outages.TryRemove(partition, out _);

    private bool IsLinkBroken(PartitionId partition) =>
        view.State.FindPartition(partition)?.Last is { } last && view.Health.IsLinkBroken(view.Own.Node, last.Leader.Node);

    /// <summary>An outage also ends with its segment, or when no append has been rejected for a while.</summary>
    private Outage? Find(PartitionId partition) =>
        _outages.TryGetValue(partition, out Outage? outage)
        && outage.Segment == view.State.FindPartition(partition)?.Last.Number
        && time.GetElapsedTime(outage.LastRejection) < Threshold
            ? outage
            : null;

    private sealed record Outage(SegmentNumber Segment, long Began, long LastRejection);
}
