using Walrus.Cluster.Metadata;
using Walrus.Cluster.Replication;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <content>Fences and completes local replicas during a failover.</content>
public sealed partial class SegmentHost
{
    /// <inheritdoc/>
    public async ValueTask<SealResponse> SealAsync(SegmentId segment, SegmentEpoch epoch, CancellationToken cancellationToken) =>
        (_catalog.FindReplica(segment) ?? MakeSpare(segment)) is { } copy
            ? await copy.Sealing.RunAsync(() => SealAsync(copy, epoch, cancellationToken)).WaitAsync(cancellationToken)
            : new SealResponse(SealStatus.NotSealing, Offset.Zero, new SegmentEpoch(0));

    /// <inheritdoc/>
    public bool AcceptsLeader(SegmentId segment, SegmentEpoch epoch)
    {
        if (_catalog.FindReplica(segment) is not { SealedEnd: null, IsGone: false } copy || (copy.IsDoubted && _options.ReplacesStore))
        {
            return false;
        }

        if (copy.Leader is not null)
        {
            return _reconciler.FindLeader(segment) is { IsAcceptingAppends: true } leader && leader.Lease.Epoch == epoch;
        }

        // Do not confirm the leader while this node replays old metadata after a restart: a sealed segment can look open there, and its
        // fence record is gone. A restarted node also cannot confirm itself, because it does not know which writes it acknowledged before.
        ClusterMetadata known = _catalog.Metadata;
        if (!_catalog.IncludesThisIncarnation(known)
            || known.FindPartition(segment.Partition)?.Find(segment.Number) is not { } metadata
            || metadata.Leader.Node == _catalog.Own.Node)
        {
            return false;
        }

        lock (copy.Gate)
        {
            return copy.Promised <= epoch;
        }
    }

    /// <inheritdoc/>
    public async ValueTask<SealResponse> CompleteAsync(
        SegmentId segment, SegmentEpoch epoch, Offset expected, ReadOnlyMemory<byte> batches, CancellationToken cancellationToken) =>
        _catalog.FindReplica(segment) is { } copy
            // The wait is not cancellable, because the caller owns the batches' buffer and may reuse it after this returns.
            ? await copy.Sealing.RunAsync(() => CompleteAsync(copy, epoch, expected, batches, cancellationToken))
            : new SealResponse(SealStatus.NotSealing, Offset.Zero, new SegmentEpoch(0));

    /// <summary>
    /// Creates an empty replica, so that a failover can copy the segment to this node as an additional replica. Returns null unless the
    /// segment is being sealed and this node is not one of its replicas.
    /// </summary>
    private LocalReplica? MakeSpare(SegmentId segment)
    {
        if (_catalog.Running is not { } running || !_catalog.IncludesThisIncarnation(_catalog.Metadata)
            || _catalog.FindSegment(segment) is not { Status: SegmentStatus.Sealing } sealing
            || sealing.Replicas.Contains(_catalog.Own.Node))
        {
            return null;
        }

        KeepDuringCopy(segment); // Registers the replica for later cleanup, in case the segment is sealed concurrently without it.
        return running.Copies.Make(segment, sealing.Base, static _ => { });
    }

    private async Task<SealResponse> SealAsync(LocalReplica copy, SegmentEpoch epoch, CancellationToken cancellationToken)
    {
        RunningHost running = _catalog.Running!;
        SegmentLeader? leader;
        lock (copy.Gate)
        {
            if (copy.SealedEnd is not null || epoch <= copy.OpenEpoch || epoch < copy.Promised)
            {
                return new SealResponse(epoch < copy.Promised ? SealStatus.Fenced : SealStatus.NotSealing, copy.Base, copy.Promised);
            }

            copy.Promise(epoch);
            leader = copy.Leader; // This value cannot become stale, because a fenced replica cannot get a new leader.
        }

        // The replica now rejects the leader's appends. Appends accepted earlier are queued in the storage engine, so the flush below makes
        // them durable.
        if (leader is not null)
        {
            await leader.EndAsync();
        }

        PartitionLog log = await running.Copies.LogOfAsync(copy, cancellationToken);
        if (!copy.IsFenceDurable)
        {
            await _engine.FlushAsync(CancellationToken.None);
            await running.Copies.Notes.AddAsync(new FenceRecord(FenceRecordKind.Promised, copy.Id, epoch, log.End), CancellationToken.None);
            copy.IsFenceDurable = true;
            _log.Promised(copy.Id, epoch, log.End);
        }

        // A segment's only replica determines the end offset even if a crash lost unflushed records, because the fsync policy accepts that
        // loss. After a disk replacement, even an only replica is reported as possibly truncated.
        SealStatus status = !copy.IsDoubted ? SealStatus.Sealed
            : _options.ReplacesStore || _catalog.FindSegment(copy.Id)?.Replicas.Count != 1 ? SealStatus.MaybeTruncated
            : SealStatus.SealedAsLeft;
        return new SealResponse(status, log.End, epoch);
    }

    private async Task<SealResponse> CompleteAsync(
        LocalReplica copy, SegmentEpoch epoch, Offset expected, ReadOnlyMemory<byte> batches, CancellationToken cancellationToken)
    {
        lock (copy.Gate)
        {
            if (copy.SealedEnd is not null || copy.Promised != epoch || !copy.IsFenceDurable)
            {
                return new SealResponse(copy.Promised > epoch ? SealStatus.Fenced : SealStatus.NotSealing, copy.Base, copy.Promised);
            }
        }

        PartitionLog log = await _catalog.Running!.Copies.LogOfAsync(copy, cancellationToken);
        Offset end = await _writer.StoreAsync(copy, log, expected, new CopiedBatches(batches));
        return new SealResponse(SealStatus.Sealed, end, epoch);
    }
}
