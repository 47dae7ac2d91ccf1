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

        // Compaction needs an upper bound of the arrival times, also of earlier segments whose times are unknown.
        EntryTimestamp now = new(Math.Max(time.GetUtcNow().ToUnixTimeMilliseconds(), 0));
        return command.Facts.Times is null && view.State.Compacts(command.Partition.Topic)
            ? command with { Facts = new SealedSegmentStats(command.Facts.Bytes, new SegmentTimes(now, now)) }
            : command;
    }

    private async ValueTask<CompleteSeal> QueryAsync(CompleteSeal command, CancellationToken cancellationToken)
    {
        ClusterMetadata state = view.State;
        if (state.Level == FormatLevel.First
            || state.FindPartition(command.Partition)?.Find(command.Segment) is not { } segment
            || command.End <= segment.Base)
        {
            return command;
        }

        ContentRequest request = new(new SegmentId(command.Partition, command.Segment));
        NodeId[] asked = [.. segment.Replicas.Nodes.Where(node => node == view.Own.Node || view.IsLive(node))];
        var responses = new ReplicaStats?[asked.Length];
        _ = await time.WithinAsync(
            Limits.SealStragglerPatience,
            token => Task.WhenAll(asked.Select(async (node, i) => responses[i] = await peers.DescribeAsync(node, request, token))),
            cancellationToken);
        cancellationToken.ThrowIfCancellationRequested();
        return Describe(command, segment.Base, [.. responses.OfType<ReplicaStats>()]);
    }

    /// <summary>Returns the size of one replica of a partition in bytes, or null if a segment's size cannot be determined.</summary>
    public async Task<long?> MeasureAsync(PartitionId id, PartitionMetadata partition, Offset? highWatermark)
    {
        long? bytes = 0;
        foreach (SegmentMetadata segment in partition.Segments)
        {
            ReplicaStats? replica = null;
            NodeId node = segment.IsSealed ? segment.Replicas.Nodes.FirstOrDefault(view.IsLive) : segment.Leader.Node;
            if (segment.KnownBytes is null && view.State.Level > FormatLevel.First && view.IsLive(node))
            {
                ContentRequest request = new(new SegmentId(id, segment.Number));
                _ = await time.WithinAsync(
                    Limits.EndWaitMax, async token => replica = await peers.DescribeAsync(node, request, token), CancellationToken.None);
            }

            // Just after a rollover, the leader may not have created its replica yet.
            bytes += segment.KnownBytes ?? replica?.Bytes ?? (!segment.IsSealed && highWatermark == segment.Base ? 0 : null);
        }

        return bytes;
    }

    /// <summary>
    /// Takes size and record count from a complete replica. Uses the median of the times, to tolerate one wrong clock; with an even count,
    /// the later time, which retains data longer.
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
