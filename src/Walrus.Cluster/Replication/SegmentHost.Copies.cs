using Walrus.Cluster.Replication;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <content>Replica access for reads, sealing and repair.</content>
public sealed partial class SegmentHost
{
    /// <inheritdoc/>
    public IReadOnlyList<ReplicaGap> Gaps
    {
        get
        {
            List<ReplicaGap> gaps = [];
            foreach ((SegmentId id, Offset end) in _lacking)
            {
                if ((FindReplica(id)?.End ?? FindSegment(id)?.Base) is not { } from)
                {
                    continue; // Reconcile has not published this segment's metadata yet.
                }

                if (from < end)
                {
                    gaps.Add(new ReplicaGap(id, from, end));
                }
                else
                {
                    _ = _lacking.TryRemove(id, out _);
                }
            }

            return gaps;
        }
    }

    /// <summary>
    /// Returns the ID of a local replica whose topic or segment number has not been allocated yet in <paramref name="state"/>, or null. If
    /// <paramref name="state"/> is up to date, such a replica shows that metadata was lost.
    /// </summary>
    public SegmentId? FindUnknown(ClusterMetadata state) =>
        AllCopies.FirstOrDefault(copy => state.FindPartition(copy.Id.Partition) is { } partition
            ? copy.Id.Number.Value > partition.Last.Number.Value
            : copy.Id.Partition.Topic >= state.NextTopic)?.Id;

    /// <inheritdoc/>
    public ReplicaExtent? Find(SegmentId segment) =>
        FindReplica(segment) is { IsOutOfService: false } copy ? new ReplicaExtent(copy.Base, copy.End, copy.Committed) : null;

    /// <inheritdoc/>
    /// <remarks>A read below the replica's trimmed start begins at that start.</remarks>
    public BatchReadResult? Read(SegmentId segment, Offset from, Offset end, int bytesMax, bool areStored = false)
    {
        if (FindReplica(segment) is not { Log: { } log, IsOutOfService: false } copy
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
        if (FindReplica(segment) is not { Log: { } log, IsOutOfService: false })
        {
            return null;
        }

        Offset at = log.FindTime(time);
        return at < end && log.ReadEntry(at, Visibility.Written) is { } entry ? (entry.Offset, entry.Timestamp) : null;
    }

    /// <inheritdoc/>
    public void Observe(Action<SegmentId> observer) => _observers += observer;

    /// <inheritdoc/>
    public void SetWatchCheck(Func<NodeId, SegmentId, bool> isWatched) => _isWatched = isWatched;

    /// <inheritdoc/>
    public async ValueTask CommittedBeyondAsync(SegmentId segment, Offset seen, CancellationToken cancellationToken)
    {
        while (FindReplica(segment) is { } copy)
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
    public async ValueTask<SealResponse> SealAsync(SegmentId segment, SegmentEpoch epoch, CancellationToken cancellationToken) =>
        (FindReplica(segment) ?? MakeSpare(segment)) is { } copy
            ? await copy.Sealing.RunAsync(() => SealAsync(copy, epoch, cancellationToken)).WaitAsync(cancellationToken)
            : new SealResponse(SealStatus.NotSealing, Offset.Zero, new SegmentEpoch(0));

    /// <inheritdoc/>
    public bool AcceptsLeader(SegmentId segment, SegmentEpoch epoch)
    {
        if (FindReplica(segment) is not { SealedEnd: null, IsGone: false } copy || (copy.IsDoubted && _options.ReplacesStore))
        {
            return false;
        }

        if (copy.Leader is not null)
        {
            return FindLed(segment) is { IsAcceptingAppends: true } leader && leader.Lease.Epoch == epoch;
        }

        // Do not confirm the leader while this node replays old metadata after a restart: a sealed segment can look open there, and its
        // fence record is gone. A restarted node also cannot confirm itself, because it does not know which writes it acknowledged before.
        ClusterMetadata known = Volatile.Read(ref _known);
        if (!IncludesThisIncarnation(known)
            || known.FindPartition(segment.Partition)?.Find(segment.Number) is not { } metadata
            || metadata.Leader.Node == _own.Node)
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
        FindReplica(segment) is { } copy
            // The wait is not cancellable, because the caller owns the batches' buffer and may reuse it after this returns.
            ? await copy.Sealing.RunAsync(() => CompleteAsync(copy, epoch, expected, batches, cancellationToken))
            : new SealResponse(SealStatus.NotSealing, Offset.Zero, new SegmentEpoch(0));

    /// <inheritdoc/>
    public async ValueTask<Offset> FillAsync(SegmentId segment, Offset expected, CopiedBatches batches, CancellationToken cancellationToken)
    {
        if (Volatile.Read(ref _running) is not { } running || FindSegment(segment) is not { SealedEnd: { } end, IsSlot: false } metadata)
        {
            // The segment was deleted, or is not sealed in this node's metadata. Returning offset 0 makes the caller stop.
            return Offset.Zero;
        }

        if (running.Copies.Find(segment) is null && !_lacking.ContainsKey(segment) && !_kept.ContainsKey(segment))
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

    /// <summary>
    /// Returns the storage engine's append options for batches copied from another replica. Offset gaps are allowed, because the source
    /// replica has the same gaps.
    /// </summary>
    private static ReplicaOrigin Origin(in CopiedBatches batches) => new() { MayLeaveOut = true, HasInflated = true, Ages = batches.Ages };

    private IEnumerable<LocalReplica> AllCopies => Volatile.Read(ref _running)?.Copies.All ?? [];

    private LocalReplica? FindReplica(SegmentId segment) => Volatile.Read(ref _running)?.Copies.Find(segment);

    private SegmentMetadata? FindSegment(SegmentId segment) =>
        Volatile.Read(ref _known).FindPartition(segment.Partition)?.FindStored(segment.Number);

    private async Task<SealResponse> SealAsync(LocalReplica copy, SegmentEpoch epoch, CancellationToken cancellationToken)
    {
        Running running = _running!;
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
        SealStatus fate = !copy.IsDoubted ? SealStatus.Sealed
            : _options.ReplacesStore || FindSegment(copy.Id)?.Replicas.Count != 1 ? SealStatus.MaybeTruncated
            : Volatile.Read(ref _known).Level == FormatLevel.First ? SealStatus.Sealed : SealStatus.SealedAsLeft;
        return new SealResponse(fate, log.End, epoch);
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

        PartitionLog log = await _running!.Copies.LogOfAsync(copy, cancellationToken);
        Offset end = await StoreAsync(copy, log, expected, new CopiedBatches(batches));
        return new SealResponse(SealStatus.Sealed, end, epoch);
    }

    private async Task<Offset> FillAsync(
        Running running, LocalReplica copy, Offset expected, CopiedBatches batches, CancellationToken cancellationToken)
    {
        PartitionLog log = await running.Copies.LogOfAsync(copy, cancellationToken);
        Offset sealedEnd = copy.SealedEnd!.Value;
        if (log.End > sealedEnd)
        {
            _ = await log.CutAsync(sealedEnd, CancellationToken.None);
        }

        if (expected < sealedEnd)
        {
            _ = await StoreAsync(copy, log, expected, batches);
        }

        if (log.End > sealedEnd)
        {
            _ = await log.CutAsync(sealedEnd, CancellationToken.None); // The last batch crossed the sealed end.
        }

        if (log.DurableEnd < log.End)
        {
            await _engine.FlushAsync(CancellationToken.None); // Existing records must be durable too.
        }

        copy.RaiseMoved();
        return log.End;
    }

    /// <summary>
    /// Appends and flushes batches at offset <paramref name="expected"/>, and returns the new log end. Updates the producer index of
    /// <paramref name="copy"/>, if given.
    /// </summary>
    private async Task<Offset> StoreAsync(LocalReplica? copy, PartitionLog log, Offset expected, CopiedBatches batches)
    {
        if (batches.Bytes.IsEmpty)
        {
            return log.End;
        }

        ReplicaAppendResult result = await (copy is null
            ? log.AppendReplicaAsync(expected, batches.Bytes.Span, Origin(batches), CancellationToken.None)
            : StoreAndNote(copy, log, expected, batches));
        if (!_options.Fsync.IsEach)
        {
            await _engine.FlushAsync(CancellationToken.None);
        }

        return result.End;
    }

    private static ValueTask<ReplicaAppendResult> StoreAndNote(
        LocalReplica copy, PartitionLog log, Offset expected, in CopiedBatches batches)
    {
        lock (copy.Gate)
        {
            ValueTask<ReplicaAppendResult> storing =
                log.AppendReplicaAsync(expected, batches.Bytes.Span, Origin(batches), CancellationToken.None);
            _ = copy.Note(batches.Bytes.Span);
            return storing;
        }
    }
}
