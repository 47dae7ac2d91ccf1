using System.Collections.Concurrent;
using Walrus.Cluster.Replication;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <content>Detects and replaces corrupt sealed replicas.</content>
public sealed partial class SegmentHost : ISealedReplicas
{
    private readonly ConcurrentDictionary<SegmentId, bool> _damaged = new();
    private readonly ScrubMeter _scrub;

    /// <inheritdoc/>
    public bool IsSettled => Volatile.Read(ref _known).Cluster != ClusterId.None;

    /// <inheritdoc/>
    public IReadOnlyList<SegmentId> Damaged
    {
        get
        {
            foreach (SegmentId over in _damaged.Keys.Where(id => FindReplica(id)?.Damage is null))
            {
                _ = _damaged.TryRemove(over, out _);
            }

            return [.. _damaged.Keys];
        }
    }

    /// <inheritdoc/>
    public IReadOnlyList<SegmentId> Sealed =>
        [
            .. AllCopies.Where(static copy => copy is { SealedEnd: { } end, Damage: null, IsGone: false } && end > copy.Base)
            .Select(static copy => copy.Id),
        ];

    /// <inheritdoc/>
    public void MarkDamaged(SegmentId segment, StorageException damage)
    {
        if (damage is not StoreCorruptException || FindReplica(segment) is not { SealedEnd: not null } copy || !copy.TryMarkDamaged(damage))
        {
            return;
        }

        copy.IsLastResort = FindSegment(segment)?.Replicas.Count == 1;
        _damaged[segment] = true;
        _scrub.Found();
        if (copy.IsLastResort)
        {
            _log.OnlyCopyDamaged(segment, damage.Message);
        }
        else
        {
            _log.Damaged(segment, damage.Message);
        }
    }

    /// <inheritdoc/>
    public SealedPiece Check(SegmentId segment, Offset? from, int bytesMax)
    {
        if (FindReplica(segment) is not { SealedEnd: { } end, Log: { } log, Damage: null })
        {
            return SealedPiece.Gone;
        }

        if (from is null && log.End == end)
        {
            CheckRecordCount(segment, log);
        }

        Offset at = from ?? log.Start;
        if (log.End < end)
        {
            _lacking[segment] = end; // The replica is incomplete, so schedule a repair.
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
        if (Volatile.Read(ref _running) is not { } running || FindReplica(segment) is not { SealedEnd: { } end, Damage: not null } copy)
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
        if (Volatile.Read(ref _running) is not { } running || FindReplica(segment) is not { SealedEnd: { } end, Damage: not null } copy)
        {
            return Offset.Zero;
        }

        PartitionLog log = await running.Copies.ReplacementOfAsync(copy, cancellationToken);
        Offset reached = await StoreAsync(null, log, expected, batches);
        return reached > end ? (await log.CutAsync(end, CancellationToken.None)).End : reached;
    }

    /// <inheritdoc/>
    public async ValueTask<bool> ReplaceAsync(SegmentId segment, CancellationToken cancellationToken) =>
        Volatile.Read(ref _running) is { } running && FindReplica(segment) is { } copy
        && await copy.Sealing.RunAsync(() => ReplaceAsync(running, copy)).WaitAsync(cancellationToken);

    /// <inheritdoc/>
    public bool ServeDamaged(SegmentId segment)
    {
        if (FindReplica(segment) is not { Damage: not null, IsLastResort: false } copy)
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
        if (Volatile.Read(ref _known).FindPartition(segment.Partition) is { CompactedEnd: not null, Trimmed: 0, First: var compacted }
            && compacted.Number == segment.Number
            && log.Statistics.Entries is var records && records != compacted.SealedEntries)
        {
            throw new StoreCorruptException(
                log.Topic.Value, 0, $"the replica has {records} records, but compaction wrote {compacted.SealedEntries}");
        }
    }

    private async Task<bool> ReplaceAsync(Running running, LocalReplica copy)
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
        _scrub.Healed();
        copy.RaiseMoved();
        return true;
    }
}
