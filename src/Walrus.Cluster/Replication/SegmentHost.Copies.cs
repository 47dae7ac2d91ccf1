using Walrus.Cluster.Replication;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <content>The copies, as readers, sealing and repair use them.</content>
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
                if ((FindCopy(id)?.End ?? FindSegment(id)?.Base) is not { } from)
                {
                    continue; // The metadata that names it is just being taken over: the gap is one as soon as that is done.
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
    /// A segment that has a copy here and that <paramref name="state"/> has never had; null when there is none. Where the state is all that there is, it has
    /// forgotten that.
    /// </summary>
    public SegmentId? FindUnknown(ClusterMetadata state) => AllCopies.FirstOrDefault(copy => state.FindPartition(copy.Id.Partition) is { } partition
        ? copy.Id.Number.Value > partition.Last.Number.Value
        : copy.Id.Partition.Topic >= state.NextTopic)?.Id;

    /// <inheritdoc/>
    public ReplicaExtent? Find(SegmentId segment) =>
        FindCopy(segment) is { IsOutOfService: false } copy ? new ReplicaExtent(copy.Base, copy.End, copy.Committed) : null;

    /// <inheritdoc/>
    /// <remarks>Of a copy whose front was given up, what is asked for there begins behind it.</remarks>
    public BatchReadResult? Read(SegmentId segment, Offset from, Offset end, int bytesMax, bool areStored = false)
    {
        if (FindCopy(segment) is not { Log: { } log, IsOutOfService: false } copy || from < copy.Base || from >= Offset.Min(end, copy.End))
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
        if (FindCopy(segment) is not { Log: { } log, IsOutOfService: false })
        {
            return null;
        }

        Offset at = log.FindTime(time);
        return at < end && log.ReadEntry(at, Visibility.Written) is { } entry ? (entry.Offset, entry.Timestamp) : null;
    }

    /// <inheritdoc/>
    public async ValueTask CommittedBeyondAsync(SegmentId segment, Offset seen, CancellationToken cancellationToken)
    {
        while (FindCopy(segment) is { } copy)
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
    public async ValueTask<SealAnswer> SealAsync(SegmentId segment, SegmentEpoch epoch, CancellationToken cancellationToken) =>
        (FindCopy(segment) ?? MakeSpare(segment)) is { } copy
            ? await copy.Sealing.RunAsync(() => SealAsync(copy, epoch, cancellationToken)).WaitAsync(cancellationToken)
            : new SealAnswer(SealFate.NotSealing, Offset.Zero, new SegmentEpoch(0));

    /// <inheritdoc/>
    public bool AcceptsLeader(SegmentId segment, SegmentEpoch epoch)
    {
        if (FindCopy(segment) is not { SealedEnd: null, IsGone: false } copy || (copy.IsDoubted && _options.ReplacesStore))
        {
            return false;
        }

        if (copy.Leader is not null)
        {
            return FindLed(segment) is { IsLettingIn: true } leader && leader.Lease.Epoch == epoch;
        }

        // A node that starts sees older metadata first than it had known: what it promised may be forgotten already, and the segment looks open. And what an
        // earlier life of it acknowledged as the leader, this one does not know.
        ClusterMetadata known = Volatile.Read(ref _known);
        if (!IsOfThisLife(known) || known.FindPartition(segment.Partition)?.Find(segment.Number) is not { } metadata || metadata.Leader.Node == _own.Node)
        {
            return false;
        }

        lock (copy.Gate)
        {
            return copy.Promised <= epoch;
        }
    }

    /// <inheritdoc/>
    public async ValueTask<SealAnswer> CompleteAsync(
        SegmentId segment, SegmentEpoch epoch, Offset expected, ReadOnlyMemory<byte> batches, CancellationToken cancellationToken) =>
        FindCopy(segment) is { } copy
            ? await copy.Sealing.RunAsync(() => CompleteAsync(copy, epoch, expected, batches, cancellationToken)) // As FillAsync, never left before it has ended.
            : new SealAnswer(SealFate.NotSealing, Offset.Zero, new SegmentEpoch(0));

    /// <inheritdoc/>
    public async ValueTask<Offset> FillAsync(SegmentId segment, Offset expected, CopiedBatches batches, CancellationToken cancellationToken)
    {
        if (Volatile.Read(ref _running) is not { } running || FindSegment(segment) is not { SealedEnd: { } end } metadata)
        {
            return Offset.Zero; // Not sealed here yet, or gone: the caller finds another end than it expects, and looks at the metadata.
        }

        if (running.Copies.Find(segment) is null && !_lacking.ContainsKey(segment) && !_kept.ContainsKey(segment))
        {
            return Offset.Zero; // It was dropped while it was being filled.
        }

        SegmentCopy copy = running.Copies.Make(segment, metadata.Base, _ => { });
        if (copy.Damage is not null)
        {
            return Offset.Zero; // It is being replaced, and whole only then.
        }

        if (copy.SealedEnd is null)
        {
            copy.SealAt(end);
        }

        // Never left before it has ended: the batches are lent, and hold something else as soon as this returns.
        return await copy.Sealing.RunAsync(() => FillAsync(running, copy, expected, batches, cancellationToken));
    }

    /// <summary>Another replica has read them from where this copy ends: what it leaves out has no entry.</summary>
    private static ReplicaOrigin Origin(in CopiedBatches batches) => new() { MayLeaveOut = true, HasInflated = true, Ages = batches.Ages };

    private IEnumerable<SegmentCopy> AllCopies => Volatile.Read(ref _running)?.Copies.All ?? [];

    private SegmentCopy? FindCopy(SegmentId segment) => Volatile.Read(ref _running)?.Copies.Find(segment);

    private SegmentMetadata? FindSegment(SegmentId segment) => Volatile.Read(ref _known).FindPartition(segment.Partition)?.Find(segment.Number);

    private async Task<SealAnswer> SealAsync(SegmentCopy copy, SegmentEpoch epoch, CancellationToken cancellationToken)
    {
        Running running = _running!;
        SegmentLeader? leader;
        lock (copy.Gate)
        {
            if (copy.SealedEnd is not null || epoch <= copy.OpenEpoch || epoch < copy.Promised)
            {
                return new SealAnswer(epoch < copy.Promised ? SealFate.Fenced : SealFate.NotSealing, copy.Base, copy.Promised);
            }

            copy.Promise(epoch);
            leader = copy.Leader; // None begins to lead after the promise.
        }

        // From here on no message of the leader is taken. What was taken before is in the engine's queue, and so in front of the flush.
        if (leader is not null)
        {
            await leader.EndAsync();
        }

        PartitionLog log = await running.Copies.LogOfAsync(copy, cancellationToken);
        if (!copy.IsPromiseDurable)
        {
            await _engine.FlushAsync(CancellationToken.None);
            await running.Copies.Notes.AddAsync(new CopyNote(CopyNoteKind.Promised, copy.Id, epoch, log.End), CancellationToken.None);
            copy.IsPromiseDurable = true;
            _log.Promised(copy.Id, epoch, log.End);
        }

        // The only copy vouches for itself: the fsync schedule allowed the loss, and no other replica could know more. No schedule allows a lost disk: then the
        // coordinator logs that it relies on doubtful copies.
        SealFate fate = !copy.IsDoubted ? SealFate.Sealed
            : _options.ReplacesStore || FindSegment(copy.Id)?.Replicas.Count != 1 ? SealFate.MaybeTruncated
            : Volatile.Read(ref _known).Level == FormatLevel.First ? SealFate.Sealed : SealFate.SealedAsLeft;
        return new SealAnswer(fate, log.End, epoch);
    }

    private async Task<SealAnswer> CompleteAsync(SegmentCopy copy, SegmentEpoch epoch, Offset expected, ReadOnlyMemory<byte> batches, CancellationToken cancellationToken)
    {
        lock (copy.Gate)
        {
            if (copy.SealedEnd is not null || copy.Promised != epoch || !copy.IsPromiseDurable)
            {
                return new SealAnswer(copy.Promised > epoch ? SealFate.Fenced : SealFate.NotSealing, copy.Base, copy.Promised);
            }
        }

        PartitionLog log = await _running!.Copies.LogOfAsync(copy, cancellationToken);
        Offset end = await StoreAsync(copy, log, expected, new CopiedBatches(batches));
        return new SealAnswer(SealFate.Sealed, end, epoch);
    }

    private async Task<Offset> FillAsync(Running running, SegmentCopy copy, Offset expected, CopiedBatches batches, CancellationToken cancellationToken)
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
            _ = await log.CutAsync(sealedEnd, CancellationToken.None); // The last batch went beyond it.
        }

        if (log.DurableEnd < log.End)
        {
            await _engine.FlushAsync(CancellationToken.None); // There was nothing to store, but what was there is not durable yet.
        }

        copy.Moved.Raise();
        return log.End;
    }

    /// <summary>Appends batches, durably whatever the schedule. Returns the log's end then.</summary>
    /// <param name="copy">Takes note of their producers; null when it knows them.</param>
    /// <param name="log">Where they go.</param>
    /// <param name="expected">Where they begin.</param>
    /// <param name="batches">As they are stored.</param>
    private async Task<Offset> StoreAsync(SegmentCopy? copy, PartitionLog log, Offset expected, CopiedBatches batches)
    {
        if (batches.Bytes.IsEmpty)
        {
            return log.End;
        }

        ReplicaAppendResult result = await (copy is null ? log.AppendReplicaAsync(expected, batches.Bytes.Span, Origin(batches), CancellationToken.None) : StoreAndNote(copy, log, expected, batches));
        if (!_options.Fsync.IsEach)
        {
            await _engine.FlushAsync(CancellationToken.None);
        }

        return result.End;
    }

    private static ValueTask<ReplicaAppendResult> StoreAndNote(SegmentCopy copy, PartitionLog log, Offset expected, in CopiedBatches batches)
    {
        lock (copy.Gate)
        {
            ValueTask<ReplicaAppendResult> storing = log.AppendReplicaAsync(expected, batches.Bytes.Span, Origin(batches), CancellationToken.None);
            _ = copy.Note(batches.Bytes.Span);
            return storing;
        }
    }
}
