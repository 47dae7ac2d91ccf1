using Walrus.Cluster.Metadata;
using Walrus.Cluster.Replication;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <content>Replica access for reads and repair.</content>
public sealed partial class SegmentHost
{
    /// <inheritdoc/>
    public bool IsSettled => _catalog.Metadata.Cluster != ClusterId.None;

    /// <inheritdoc/>
    public IReadOnlyList<ReplicaGap> Gaps => [.. EnumerateGaps()];

    /// <inheritdoc/>
    public IEnumerable<ReplicaGap> EnumerateGaps() => _sealed.EnumerateGaps();

    /// <inheritdoc/>
    public IReadOnlyList<SegmentId> Damaged => _sealed.Damaged;

    /// <inheritdoc/>
    public void MarkDamaged(SegmentId segment, StorageException damage) => _sealed.MarkDamaged(segment, damage);

    /// <summary>Returns the followers that have every committed record of a segment, or none unless this node leads it.</summary>
    internal NodeId[] FindUpToDate(SegmentId segment) => _reconciler.FindLeader(segment)?.FindUpToDate() ?? [];

    internal StartupCatchUp CreateCatchUp(IClusterView view, ISegmentPeers peers) => new(_catalog, view, peers, _options.Time);

    /// <summary>
    /// Returns the followers of this node's segments that are not in sync. One with a full disk or a broken link is not, even if it has
    /// every record, because it could not store the next one.
    /// </summary>
    internal List<LaggingReplica> FindLagging(IClusterView view)
    {
        ClusterHealth health = view.Health;
        HashSet<NodeId> unable =
        [
            .. view.State.Nodes.Keys.Where(node => health.Disks.GetValueOrDefault(node).IsFull),
            .. health.LostPeersOf(view.Own.Node),
        ];
        Func<NodeId, bool> cannotFollow = unable.Contains;
        List<LaggingReplica> lagging = [];
        foreach ((_, SegmentLeader leader) in _reconciler.Leaders)
        {
            leader.FindLagging(cannotFollow, lagging);
        }

        return lagging;
    }

    /// <summary>
    /// Returns the ID of a local replica whose topic or segment number has not been allocated yet in <paramref name="state"/>, or null. If
    /// <paramref name="state"/> is up to date, such a replica shows that metadata was lost.
    /// </summary>
    public SegmentId? FindUnknown(ClusterMetadata state) =>
        _catalog.All.FirstOrDefault(copy => state.FindPartition(copy.Id.Partition) is { } partition
            ? copy.Id.Number.Value > partition.Last.Number.Value
            : copy.Id.Partition.Topic >= state.NextTopic)?.Id;

    /// <inheritdoc/>
    public ReplicaExtent? Find(SegmentId segment) =>
        _catalog.FindReplica(segment) is { IsOutOfService: false } copy ? new ReplicaExtent(copy.Base, copy.End, copy.Committed) : null;

    /// <inheritdoc/>
    /// <remarks>A read below the replica's trimmed start begins at that start.</remarks>
    public BatchReadResult? Read(SegmentId segment, Offset from, Offset end, int bytesMax, bool areStored = false)
    {
        if (_catalog.FindReplica(segment) is not { Log: { } log, IsOutOfService: false } copy
            || from < copy.Base
            || from >= Offset.Min(end, copy.End))
        {
            return null;
        }

        BatchReadResult read = areStored
            ? log.ReadStoredBatches(Offset.Max(from, log.Start), bytesMax, Visibility.Written)
            : log.ReadBatches(Offset.Max(from, log.Start), bytesMax, Visibility.Written);
        if (read.Outcome == ReadOutcome.Entries)
        {
            return read;
        }

        read.Dispose();
        return null;
    }

    /// <inheritdoc/>
    public (Offset Offset, EntryTimestamp Time)? FindTime(SegmentId segment, EntryTimestamp time, Offset end)
    {
        if (_catalog.FindReplica(segment) is not { Log: { } log, IsOutOfService: false })
        {
            return null;
        }

        Offset at = log.FindTime(time);
        if (at >= end)
        {
            return null;
        }

        using ReadResult read = log.Read(at, bytesMax: 1, Visibility.Written);
        EntryViews.Enumerator entries = read.Entries.GetEnumerator();
        return entries.MoveNext() && entries.Current.Offset == at ? (at, entries.Current.Timestamp) : null;
    }

    /// <inheritdoc/>
    public void Observe(Action<SegmentId> observer) => _observers += observer;

    /// <inheritdoc/>
    public void SetWatchCheck(Func<NodeId, SegmentId, bool> isWatched) => _isWatched = isWatched;

    /// <inheritdoc/>
    public async ValueTask CommittedBeyondAsync(SegmentId segment, Offset seen, CancellationToken cancellationToken)
    {
        while (_catalog.FindReplica(segment) is { } copy)
        {
            Task moved = copy.Moved.Next();
            if (copy.IsGone || copy.SealedEnd is not null || copy.Committed > seen)
            {
                return;
            }

            await moved.WaitAsync(cancellationToken);
        }
    }

    /// <inheritdoc/>
    public ValueTask<Offset> FillAsync(SegmentId segment, Offset expected, CopiedBatches batches, CancellationToken cancellationToken) =>
        _sealed.FillAsync(segment, expected, batches, cancellationToken);

    /// <inheritdoc/>
    public void KeepDuringCopy(SegmentId segment) => _unassigned.KeepDuringCopy(segment);

    /// <inheritdoc/>
    public bool IsPendingOutput(SegmentId segment) =>
        _catalog.Metadata.FindPartition(segment.Partition)?.PendingOutput?.Number == segment.Number;

    /// <inheritdoc/>
    public long BytesOf(SegmentId segment) => _catalog.FindReplica(segment)?.Log?.Statistics.Bytes ?? 0;

    /// <inheritdoc/>
    public ReplicaStats? Describe(SegmentId segment) => _catalog.FindReplica(segment) is { Log: { } log, IsOutOfService: false } copy
        ? new ReplicaStats(copy.End, log.Statistics.Entries, log.Statistics.Bytes, copy.Times)
        : null;

    /// <inheritdoc/>
    public ReplicaAges? AgesOf(SegmentId segment, long bytesRetained)
    {
        if (_catalog.FindReplica(segment) is not { Log: { } log, IsOutOfService: false } copy || copy.End < copy.SealedEnd)
        {
            return null;
        }

        Offset end = copy.Committed;
        return new ReplicaAges(end, log.Statistics.Bytes, Offset.Min(log.FindWithin(bytesRetained), end), [.. log.AgesOf(log.Start, end)]);
    }
}
