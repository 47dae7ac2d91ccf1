using System.Collections.Concurrent;
using Walrus.Cluster.Metadata;
using Walrus.Storage.Topics.Times;

namespace Walrus.Cluster;

/// <summary>
/// Computes a partition's new log start offset. A record expires by age only when a majority of replicas agree, so one wrong clock cannot
/// delete data. Size retention keeps at least the configured bytes. If an age or size is unknown, the data is kept. A segment that exists
/// only in the object store expires by its arrival times and <see cref="ClusterTime"/>: as a whole, unless compaction wrote it.
/// </summary>
internal sealed class RetentionScan(IClusterView view, ISegmentPeers peers, TimeProvider time)
{
    /// <summary>Maximum sealed segments whose size and age the Raft leader caches (40 MiB). A full cache is cleared.</summary>
    private const int SegmentSizesKeptMax = 500_000;

    /// <summary>
    /// Records may be kept longer than the retention time by 1/32 of that time, so that the metadata is updated less often.
    /// </summary>
    private const int AgeShare = 32;

    /// <summary>A partition may exceed the retention size by 1/16 of that size, so that the metadata is updated less often.</summary>
    private const int BytesShare = 16;

    private readonly ConcurrentDictionary<PartitionId, (TimeSpan Age, TimeSpan At)> _due = new();
    private readonly ConcurrentDictionary<SegmentId, long> _sizes = new();

    /// <summary>
    /// The time that a majority of the nodes' clocks had reached at the start of the scan. If null, segments that exist only in the object
    /// store do not expire by age.
    /// </summary>
    public EntryTimestamp? ClusterTime { get; set; }

    /// <summary>The remote segments that delayed retention with an arrival time after <see cref="ClusterTime"/>.</summary>
    public ConcurrentQueue<(SegmentId Segment, EntryTimestamp Arrival)> FutureArrivals { get; } = new();

    /// <summary>True once a result has kept records only because too few replicas responded.</summary>
    public bool HasMissedReplicas { get; private set; }

    private TimeSpan Now => time.GetElapsedTime(0);

    /// <summary>Clears the cached segment sizes and the times at which each partition next needs a retention check.</summary>
    public void Forget()
    {
        _due.Clear();
        _sizes.Clear();
    }

    /// <summary>Returns the new log start offset, or the current one if nothing has expired.</summary>
    public async ValueTask<Offset> StartOfAsync(
        PartitionId id, PartitionMetadata partition, RetentionBounds bounds, CancellationToken cancellationToken)
    {
        if (_sizes.Count >= SegmentSizesKeptMax)
        {
            _sizes.Clear();
        }

        Offset start = partition.Start;
        if (bounds.AgeMax is { } age && !(_due.TryGetValue(id, out (TimeSpan Age, TimeSpan At) due) && due.Age == age && Now < due.At))
        {
            start = await FirstYoungAsync(id, partition, age, cancellationToken);
        }

        return bounds.BytesMax is { } bytes ? Offset.Max(start, await FirstWithinAsync(id, partition, bytes, cancellationToken)) : start;
    }

    /// <summary>
    /// Returns the offset below which a majority of replicas consider records expired. <paramref name="young"/> holds each responding
    /// replica's first unexpired offset.
    /// </summary>
    internal static Offset Agreed(int replicas, IEnumerable<Offset> young, Offset start)
    {
        Offset[] reported = [.. young.OrderDescending()];
        int most = (replicas / 2) + 1;
        return reported.Length < most ? start : Offset.Max(start, reported[most - 1]);
    }

    private async ValueTask<Offset> FirstYoungAsync(
        PartitionId id, PartitionMetadata partition, TimeSpan age, CancellationToken cancellationToken)
    {
        Offset start = partition.Start;
        TimeSpan rest = age;
        foreach (SegmentMetadata segment in partition.Segments.Where(segment =>
            segment.SealedEnd is not { } end || end > Offset.Max(segment.Base, partition.Start)))
        {
            if (segment.IsRemote)
            {
                (start, rest) = ExpireRemote(new SegmentId(id, segment.Number), partition.ArrivalsOf(segment), start, age);
                if (start < segment.SealedEnd)
                {
                    break;
                }

                continue;
            }

            List<ReplicaAges> reported = [];
            foreach (NodeId node in segment.Replicas.Nodes.Where(view.IsLive))
            {
                if (await peers.AgesAsync(node, new AgesRequest(new SegmentId(id, segment.Number), 0), cancellationToken) is { } ages)
                {
                    reported.Add(ages);
                }
            }

            HasMissedReplicas |= reported.Count <= segment.Replicas.Count / 2;
            start = Agreed(segment.Replicas.Count, reported.Select(ages => ages.FindYounger(age)), start);
            if (segment.SealedEnd is not { } sealedEnd || start < sealedEnd)
            {
                // A replica that doubts its clock reports all its records as new, for at most ClockDoubt.
                rest = reported.Count == 0 ? TimeSpan.Zero
                    : reported.Select(ages => ages.Until(age) ?? age).Append(StoreClock.ClockDoubt).Min();
                break;
            }
        }

        _due[id] = (age, Now + TimeSpan.FromTicks(Math.Max(rest.Ticks, age.Ticks / AgeShare)));
        return start;
    }

    /// <summary>Returns the offset after the expired marks, and the time until the next mark expires.</summary>
    private (Offset Start, TimeSpan Remaining) ExpireRemote(SegmentId segment, IEnumerable<ArrivalMark> marks, Offset start, TimeSpan age)
    {
        foreach (ArrivalMark mark in marks)
        {
            if (mark.Time.UnixMilliseconds - ClusterTime?.UnixMilliseconds > ClusterClock.Tolerance.TotalMilliseconds)
            {
                FutureArrivals.Enqueue((segment, mark.Time));
            }

            TimeSpan remaining = ClusterTime is { } now ? age - mark.AgeAt(now) : TimeSpan.Zero;
            if (remaining >= TimeSpan.Zero)
            {
                return (start, remaining);
            }

            start = mark.End;
        }

        return (start, age);
    }

    private async ValueTask<Offset> FirstWithinAsync(
        PartitionId id, PartitionMetadata partition, long bytesMax, CancellationToken cancellationToken)
    {
        long left = bytesMax;
        for (int i = partition.Segments.Count - 1; i >= 0; i--)
        {
            SegmentMetadata segment = partition.Segments[i];
            if (segment.SealedEnd is { } end && end <= Offset.Max(segment.Base, partition.Start))
            {
                continue;
            }

            SegmentId number = new(id, segment.Number);
            long? known = segment.Facts.Bytes ?? (_sizes.TryGetValue(number, out long asked) ? asked : null);
            if (known < left)
            {
                left -= known.Value;
                continue;
            }

            if (segment.IsRemote)
            {
                return Offset.Max(partition.Start, segment.Base);
            }

            if (await AskAsync(number, segment, left, cancellationToken) is not { } ages)
            {
                HasMissedReplicas = true;
                return partition.Start;
            }

            if (ages.Bytes >= left)
            {
                bool isWorthIt = i > 0 || ages.Bytes - left >= bytesMax / BytesShare;
                return isWorthIt ? Offset.Max(partition.Start, ages.Within) : partition.Start;
            }

            left -= ages.Bytes;
            if (segment.IsSealed)
            {
                _sizes[number] = ages.Bytes;
            }
        }

        return partition.Start;
    }

    private async ValueTask<ReplicaAges?> AskAsync(SegmentId id, SegmentMetadata segment, long bytes, CancellationToken cancellationToken)
    {
        foreach (NodeId node in segment.Replicas.Nodes.Where(view.IsLive))
        {
            if (await peers.AgesAsync(node, new AgesRequest(id, bytes), cancellationToken) is { } ages)
            {
                return ages;
            }
        }

        return null;
    }
}
