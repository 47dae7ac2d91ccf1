using System.Collections.Concurrent;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster.Replication;

/// <summary>
/// Tracks this node's corrupt replicas, and its incomplete ones of sealed segments. Stores their repairs, which need a sealed segment.
/// Thread-safe.
/// </summary>
internal sealed class SealedReplicas(
    ReplicaCatalog catalog,
    UnassignedReplicas unassigned,
    LogEngine engine,
    CopiedBatchWriter writer,
    ScrubMeter meter,
    ReplicationLog logger) : ISealedReplicas
{
    private readonly ConcurrentDictionary<SegmentId, bool> _damaged = new();

    /// <summary>The sealed end offsets of the segments whose local replica may be missing or incomplete.</summary>
    private readonly ConcurrentDictionary<SegmentId, Offset> _lacking = new();

    /// <inheritdoc cref="ISegmentReplicas.Damaged"/>
    public IReadOnlyList<SegmentId> Damaged
    {
        get
        {
            foreach (SegmentId over in _damaged.Keys.Where(id => catalog.FindReplica(id)?.Damage is null))
            {
                _ = _damaged.TryRemove(over, out _);
            }

            return [.. _damaged.Keys];
        }
    }

    /// <inheritdoc/>
    public IReadOnlyList<SegmentId> ToScrub =>
    [
        .. catalog.All.Where(static copy => copy is { Damage: null, IsGone: false } && (copy.SealedEnd ?? copy.End) > copy.Base)
            .Select(static copy => copy.Id),
    ];

    /// <inheritdoc cref="ISegmentReplicas.EnumerateGaps"/>
    public IEnumerable<ReplicaGap> EnumerateGaps()
    {
        foreach ((SegmentId id, Offset end) in _lacking)
        {
            if ((catalog.FindReplica(id)?.End ?? catalog.FindSegment(id)?.Base) is not { } from)
            {
                continue; // Reconcile has not published this segment's metadata yet.
            }

            if (from < end)
            {
                yield return new ReplicaGap(id, from, end);
            }
            else
            {
                CancelRepair(id);
            }
        }
    }

    /// <summary>Schedules a repair up to <paramref name="end"/>. <see cref="EnumerateGaps"/> cancels it if nothing is missing.</summary>
    public void ScheduleRepair(SegmentId segment, Offset end) => _lacking[segment] = end;

    public void CancelRepair(SegmentId segment) => _lacking.TryRemove(segment, out _);

    /// <summary>Cancels the repairs of the segments that are not in <paramref name="state"/>.</summary>
    public void CancelObsoleteRepairs(ClusterMetadata state)
    {
        foreach ((SegmentId id, _) in _lacking)
        {
            if (state.FindPartition(id.Partition)?.Find(id.Number) is null)
            {
                CancelRepair(id);
            }
        }
    }

    /// <inheritdoc cref="ISegmentReplicas.FillAsync"/>
    public async ValueTask<Offset> FillAsync(SegmentId segment, Offset expected, CopiedBatches batches, CancellationToken cancellationToken)
    {
        if (catalog.Running is not { } running || catalog.FindSegment(segment) is not { SealedEnd: { } end, IsSlot: false } metadata)
        {
            // The segment was deleted, or is not sealed in this node's metadata. Returning offset 0 makes the caller stop.
            return Offset.Zero;
        }

        if (running.Copies.Find(segment) is null && !_lacking.ContainsKey(segment) && !unassigned.IsCopyRequested(segment))
        {
            return Offset.Zero; // The replica was dropped during the repair.
        }

        LocalReplica copy = running.Copies.Make(segment, metadata.Base, _ => { });
        if (copy.Damage is not null)
        {
            return Offset.Zero; // A corrupt replica is replaced as a whole, so it is not appended to.
        }

        if (copy.SealedEnd is null)
        {
            copy.SealAt(end);
        }

        // The wait is not cancellable, because the caller reuses the batches' buffer after this returns.
        return await copy.Sealing.RunAsync(() => FillAsync(running, copy, expected, batches, cancellationToken));
    }

    /// <inheritdoc/>
    public void MarkDamaged(SegmentId segment, StorageException damage)
    {
        if (damage is not StoreCorruptException || catalog.FindReplica(segment) is not { Damage: null } copy)
        {
            return;
        }

        // This precedes the mark, so that no concurrent read finds a segment's only replica out of service.
        if (catalog.FindSegment(segment)?.Replicas.Count == 1)
        {
            copy.IsLastResort = true;
        }

        if (!copy.TryMarkDamaged(damage))
        {
            return;
        }

        _damaged[segment] = true;
        meter.Found();
        if (copy.IsLastResort)
        {
            logger.OnlyCopyDamaged(segment, damage.Message);
        }
        else if (copy.SealedEnd is null)
        {
            logger.OpenReplicaDamaged(segment, damage.Message);
        }
        else
        {
            logger.Damaged(segment, damage.Message);
        }
    }

    /// <inheritdoc/>
    public SealedPiece Check(SegmentId segment, Offset? from, int bytesMax)
    {
        if (catalog.FindReplica(segment) is not { Log: { } log, Damage: null } copy)
        {
            return SealedPiece.Gone;
        }

        Offset? sealedEnd = copy.SealedEnd;
        Offset end = sealedEnd ?? log.End;
        if (from is null && log.End == sealedEnd)
        {
            CheckRecordCount(segment, log);
        }

        Offset at = Offset.Max(from ?? log.Start, log.Start);
        if (log.End < sealedEnd)
        {
            ScheduleRepair(segment, end);
            return SealedPiece.Gone;
        }

        if (at >= end)
        {
            return new SealedPiece(at, 0, IsLast: true);
        }

        try
        {
            using BatchReadResult read = log.ReadStoredBatches(at, bytesMax, Visibility.Written);
            return read.Outcome == ReadOutcome.Entries
                ? new SealedPiece(read.Next, read.Batches.Length, read.Next >= end)
                : SealedPiece.Gone;
        }
        catch (TopicDeletedException)
        {
            return SealedPiece.Gone;
        }
    }

    /// <inheritdoc/>
    public async ValueTask<SealedReplacement?> BeginReplacementAsync(SegmentId segment, CancellationToken cancellationToken)
    {
        if (catalog.Running is not { } running || catalog.FindReplica(segment) is not { SealedEnd: { } end, Damage: not null } copy)
        {
            return null;
        }

        PartitionLog log = await running.Copies.ReplacementOfAsync(copy, cancellationToken);
        return new SealedReplacement(log.End, end);
    }

    /// <inheritdoc/>
    public async ValueTask<Offset> FillReplacementAsync(
        SegmentId segment, Offset expected, CopiedBatches batches, CancellationToken cancellationToken)
    {
        if (catalog.Running is not { } running || catalog.FindReplica(segment) is not { SealedEnd: { } end, Damage: not null } copy)
        {
            return Offset.Zero;
        }

        PartitionLog log = await running.Copies.ReplacementOfAsync(copy, cancellationToken);
        Offset reached = await writer.StoreAsync(null, log, expected, batches);
        return reached > end ? (await log.CutAsync(end, CancellationToken.None)).End : reached;
    }

    /// <inheritdoc/>
    public async ValueTask<bool> ReplaceAsync(SegmentId segment, CancellationToken cancellationToken) =>
        catalog.Running is { } running && catalog.FindReplica(segment) is { } copy
        && await copy.Sealing.RunAsync(() => ReplaceAsync(running, copy)).WaitAsync(cancellationToken);

    /// <inheritdoc/>
    public bool ServeDamaged(SegmentId segment)
    {
        if (catalog.FindReplica(segment) is not { IsOutOfService: true } copy)
        {
            return false;
        }

        copy.IsLastResort = true;
        return true;
    }

    /// <summary>
    /// Verifies a compacted replica's record count against the metadata. Checksums cannot reveal a missing batch in a compacted segment,
    /// whose offsets have gaps anyway.
    /// </summary>
    private void CheckRecordCount(SegmentId segment, PartitionLog log)
    {
        if (catalog.Metadata.FindPartition(segment.Partition) is { CompactedEnd: not null, Trimmed: 0, First: var compacted }
            && compacted.Number == segment.Number
            && log.Statistics.Entries is var records && records != compacted.SealedEntries)
        {
            throw new StoreCorruptException(
                log.Topic.Value, 0, $"the replica has {records} records, but compaction wrote {compacted.SealedEntries}");
        }
    }

    private async Task<Offset> FillAsync(
        RunningHost running, LocalReplica copy, Offset expected, CopiedBatches batches, CancellationToken cancellationToken)
    {
        PartitionLog log = await running.Copies.LogOfAsync(copy, cancellationToken);
        Offset sealedEnd = copy.SealedEnd!.Value;
        if (log.End > sealedEnd)
        {
            _ = await log.CutAsync(sealedEnd, CancellationToken.None);
        }

        if (expected < sealedEnd)
        {
            _ = await writer.StoreAsync(copy, log, expected, batches);
        }

        if (log.End > sealedEnd)
        {
            _ = await log.CutAsync(sealedEnd, CancellationToken.None); // The last batch crossed the sealed end.
        }

        if (log.DurableEnd < log.End)
        {
            await engine.FlushAsync(CancellationToken.None); // Existing records must be durable too.
        }

        copy.RaiseMoved();
        return log.End;
    }

    private async Task<bool> ReplaceAsync(RunningHost running, LocalReplica copy)
    {
        if (copy is not { SealedEnd: { } end, Damage: not null, IsGone: false })
        {
            return false;
        }

        PartitionLog log = await running.Copies.ReplacementOfAsync(copy, CancellationToken.None);
        if (log.End != end)
        {
            return false;
        }

        await running.Copies.ReplaceAsync(copy, log, CancellationToken.None);
        meter.Healed();
        copy.RaiseMoved();
        return true;
    }
}
