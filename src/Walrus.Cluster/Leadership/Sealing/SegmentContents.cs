using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>
/// Collects a segment's size, record count and arrival times from its replicas just before sealing. Values that no replica reports in time
/// stay unknown.
/// </summary>
internal sealed class SegmentContents(IClusterView view, ISegmentPeers peers, TimeProvider time)
{
    /// <summary>
    /// Adds the segment's size, record count and arrival times, as its replicas report them, to the metadata command that closes it. Adds
    /// nothing while the cluster uses the oldest peer format, which has no request for them.
    /// </summary>
    public async ValueTask<CompleteSeal> DescribeAsync(CompleteSeal command, CancellationToken cancellationToken)
    {
        command = await QueryAsync(command, cancellationToken);

        // If no replica reported arrival times, use the current time for a compacted topic. Compaction needs an upper bound on when the
        // records of this segment, and of earlier segments with unknown times, arrived.
        EntryTimestamp now = new(Math.Max(time.GetUtcNow().ToUnixTimeMilliseconds(), 0));
        return command.Facts.Times is null && view.State.Compacts(command.Partition.Topic)
            ? command with { Facts = new SealedSegmentStats(command.Facts.Bytes, new SegmentTimes(now, now)) }
            : command;
    }

    private async ValueTask<CompleteSeal> QueryAsync(CompleteSeal command, CancellationToken cancellationToken)
    {
        ClusterMetadata state = view.State;
        if (state.FindPartition(command.Partition)?.Find(command.Segment) is not { } segment || command.End <= segment.Base)
        {
            return command;
        }

        ContentRequest request = new(new SegmentId(command.Partition, command.Segment));
        NodeId[] asked = [.. segment.Replicas.Nodes.Where(node => node == view.Own.Node || view.IsLive(node))];
        var responses = new ReplicaStats?[asked.Length];
        _ = await time.WithinAsync(
            ClusterTimeouts.SealStragglerPatience,
            token => Task.WhenAll(asked.Select(async (node, i) => responses[i] = await peers.DescribeAsync(node, request, token))),
            cancellationToken);
        cancellationToken.ThrowIfCancellationRequested();
        ReplicaStats[] replicas = [.. responses.OfType<ReplicaStats>()];
        CompleteSeal described = Describe(command, segment.Base, replicas);

        // Restarted replicas know no times. If only one replica is left to report them, its clock alone must not decide retention.
        bool isUnconfirmed = segment.Replicas.Count > 1 && responses.Count(static replica => replica?.Times is not null) == 1;

        // A tie is left to the upload, which queries all clocks.
        // A compacted topic would fall back to this node's clock, which may be the earlier one.
        isUnconfirmed |= !state.Compacts(command.Partition.Topic) && AreTimesTied(replicas);
        return isUnconfirmed ? described with { Facts = new SealedSegmentStats(described.Facts.Bytes, null) } : described;
    }

    /// <summary>True if the arrival times have two middle values that disagree, so that the later may come from a wrong clock.</summary>
    internal static bool AreTimesTied(IEnumerable<ReplicaStats> replicas)
    {
        long[] times = [.. replicas.Select(static replica => replica.Times?.Last.UnixMilliseconds).OfType<long>().Order()];
        return times.Length > 0 && times[times.Length / 2] - times[(times.Length - 1) / 2] > ClusterClock.Tolerance.TotalMilliseconds;
    }

    /// <summary>Returns the size of one replica of a partition in bytes, or null if a segment's size cannot be determined.</summary>
    public async Task<long?> MeasureAsync(PartitionId id, PartitionMetadata partition, Offset? highWatermark)
    {
        long? bytes = 0;
        foreach (SegmentMetadata segment in partition.Segments)
        {
            ReplicaStats? replica = null;
            NodeId node = segment.IsSealed ? segment.Replicas.Nodes.FirstOrDefault(view.IsLive) : segment.Leader.Node;
            if (segment.KnownBytes is null && view.IsLive(node))
            {
                ContentRequest request = new(new SegmentId(id, segment.Number));
                _ = await time.WithinAsync(
                    ClusterTimeouts.EndWaitMax, async token =>
                        replica = await peers.DescribeAsync(node, request, token), CancellationToken.None);
            }

            // An empty open segment counts as 0 bytes, because just after a rollover its leader may not have created the replica yet.
            bytes += segment.KnownBytes ?? replica?.Bytes ?? (!segment.IsSealed && highWatermark == segment.Base ? 0 : null);
        }

        return bytes;
    }

    /// <summary>
    /// Adds the replicas' statistics to the command that seals a segment. The size and record count come from a complete replica. The
    /// arrival times are the medians, which tolerates one wrong clock. Of two middle values the later is used, so data is retained longer.
    /// </summary>
    public static CompleteSeal Describe(CompleteSeal command, Offset start, IReadOnlyList<ReplicaStats> copies)
    {
        SegmentTimes[] times = [.. copies.Where(copy => copy.Times is not null).Select(copy => copy.Times!.Value)];
        SegmentTimes? middle = times.Length == 0 ? null : new SegmentTimes(
            times.Select(known => known.First).Order().ElementAt(times.Length / 2),
            times.Select(known => known.Last).Order().ElementAt(times.Length / 2));
        ReplicaStats? whole = copies.Where(copy => copy.End == command.End).Select(copy => (ReplicaStats?)copy).FirstOrDefault();
        long holes = whole is { } counted ? Math.Clamp(command.End - start - counted.Entries, 0, command.End - start - 1) : 0;
        return command with { Holes = holes, Facts = new SealedSegmentStats(whole?.Bytes, middle) };
    }
}
