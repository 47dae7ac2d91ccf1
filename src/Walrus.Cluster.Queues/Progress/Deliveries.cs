using System.Collections.Immutable;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster.Queues;

/// <summary>The result of validating a delivery receipt.</summary>
internal enum ReceiptVerdict
{
    /// <summary>
    /// The receipt is valid: the record is unacknowledged, and is not currently leased to a consumer under a different receipt.
    /// </summary>
    Good = 0,

    /// <summary>The record is already acknowledged.</summary>
    Done = 1,

    /// <summary>Stale: the record was redelivered, or the group has seeked since.</summary>
    Late = 2,
}

/// <summary>A group's delivery state for one partition. Locks are not stored. No I/O; not thread-safe.</summary>
/// <remarks>
/// All offsets below the position of <see cref="Acked"/> are acknowledged. From there to <see cref="Next"/>, each record is in flight,
/// awaiting redelivery or individually acknowledged. Deliveries taken over from the previous coordinator may be beyond <see cref="Next"/>.
/// In a queue with an <see cref="Order"/>, a record below <see cref="Next"/> may also await its first delivery.
/// </remarks>
internal sealed class Deliveries
{
    private const int RepeatsMax = 2;

    private readonly Dictionary<Offset, FailedDelivery> _unstored = [];
    private Dictionary<Offset, int> _repeats = [];
    private Offset _inheritedEnd;
    private ArchivedOffsets _archived;

    public Deliveries(QueueProgress progress)
    {
        (Acked, Era, Next, Newest) = (progress.Acked.Copy(), progress.Era, progress.Acked.Position, progress.Newest);
        _archived = progress.Archived;
        foreach (FailedDelivery failure in progress.Failures.Values)
        {
            Track(failure);
        }
    }

    public AckedOffsets Acked { get; private set; }

    public RecordLocks Locks { get; private set; } = new();

    public FailedRecords Failed { get; private set; } = new();

    public CrashSuspects Suspects { get; } = new();

    /// <summary>The offsets that retention or DeleteRecords has taken. The owner resets this when it has reported them.</summary>
    public RemovedOffsets Trimmed { get; set; }

    /// <summary>Like <see cref="Trimmed"/>, for gaps in the log. Only those of a compacted topic were records.</summary>
    public RemovedOffsets Skipped { get; set; }

    /// <summary>Null for a <see cref="LetterGroups">letter group</see>, which delivers nothing and reports no losses.</summary>
    public RetryPolicy? Policy
    {
        get;
        set
        {
            field = value;
            Failed.SetDeliveryLimit(value?.DeliveryLimit ?? int.MaxValue);
            if (value is { OrdersByKey: true } != Order is not null)
            {
                // The partition is read again, either for the keys or for the records that were waiting.
                (Order, _inheritedEnd, Next) = (Order is null ? new KeyOrder() : null, Offset.Max(_inheritedEnd, Next), Acked.Position);
            }
        }
    }

    /// <summary>Has every unfinished record below <see cref="Next"/>. Null unless the policy orders by key.</summary>
    public KeyOrder? Order { get; private set; }

    /// <summary>True if the key of a locked or failed record may be unknown. Such a record is not delivered again yet.</summary>
    public bool HasUnscanned => Order is not null && FreshFrom(Next) < _inheritedEnd;

    /// <summary>The logical timestamp of the group's creation or last seek. Receipts for earlier deliveries are stale.</summary>
    public DeliveryStamp Era { get; set; }

    /// <summary>
    /// The offset at which to look for undelivered records. Every lower offset was delivered by this coordinator or is acknowledged.
    /// </summary>
    public Offset Next { get; private set; }

    /// <summary>The offset after the highest delivered or acknowledged record.</summary>
    public Offset Reached => Offset.Max(Offset.Max(Next, _inheritedEnd), Acked.Above is [.., var last] ? last.To : Offset.Zero);

    /// <summary>
    /// The number of the consumed partition's newest segment when the group last advanced, or 0 if unknown. It is later compared with the
    /// metadata to detect that the partition lost records that the group had already read, in which case the group must rewind.
    /// </summary>
    public SegmentNumber Newest { get; set; }

    /// <summary>The number of records leased to consumers.</summary>
    public int InFlight => Locks.All.Count;

    /// <summary>The number of records that await a redelivery or their dead letter.</summary>
    public int Returned => Failed.Count;

    /// <summary>The number of records that count against the lock limits.</summary>
    public int Tracked => InFlight + Returned + (Order?.Undelivered ?? 0);

    /// <summary>How many more first deliveries the partition's lock limit allows.</summary>
    public int Room => Policy is null ? QueueLimits.InFlightMax : Policy.LocksMax - Tracked;

    /// <summary>The earliest end of a lock or a backoff.</summary>
    public TimeSpan? NextEnd => Locks.Next?.Until is { } until && !(Failed.NextDue < until) ? until : Failed.NextDue;

    /// <summary>Ends the locks and backoffs that are due. Returns true if there were any.</summary>
    public bool Expire(TimeSpan now)
    {
        bool hasAny = false;
        while (Locks.Next is var (at, until) && until <= now)
        {
            ExpireLock(at, until);
            hasAny = true;
        }

        return Failed.Advance(now) || hasAny;
    }

    /// <summary>Returns the lowest <paramref name="max"/> offsets awaiting redelivery.</summary>
    public IReadOnlyList<Offset> PeekReturned(int max, bool areLastAttempts = false) =>
        Failed.Count == 0 ? [] : [.. (areLastAttempts ? Failed.LastAttempts : Failed.Ready).Where(IsInOrder).Take(max)];

    /// <summary>Returns the failures that must be written to the log, once.</summary>
    public ImmutableArray<FailedDelivery> TakeUnstored()
    {
        ImmutableArray<FailedDelivery> failures = _unstored.Count == 0 ? [] : [.. _unstored.Values];
        _unstored.Clear();
        return failures;
    }

    /// <summary>
    /// Returns the first offset at or after <paramref name="at"/> that is not in flight, released or acknowledged. An ordered queue does
    /// not skip inherited deliveries, because it needs their keys.
    /// </summary>
    public Offset FreshFrom(Offset at)
    {
        at = Acked.SkipFrom(Offset.Max(at, Next));
        while (Order is null && at < _inheritedEnd && IsTracked(at))
        {
            at = Acked.SkipFrom(at.Next);
        }

        return at;
    }

    /// <summary>True if the record can be delivered now.</summary>
    public bool IsAvailable(Offset at) => !Acked.Contains(at) && Locks.Find(at) is null && !Failed.IsWithheld(at) && IsInOrder(at);

    /// <summary>
    /// Handles a read that started at <paramref name="from"/> and found its first record at <paramref name="at"/>. The offsets in between
    /// have no records, so they are marked as acknowledged. Returns true if the record can be delivered. If the record awaits redelivery,
    /// that also requires the two offsets to be equal, so that one response cannot contain it twice.
    /// </summary>
    public bool Reach(Offset from, Offset at)
    {
        if (from < at && Order is not null)
        {
            SkipRemoved(from, at);
        }
        else if (from < at)
        {
            Forget(from);
            Skip(new OffsetRange(from, at));
        }

        return IsAvailable(at) && (from == at || Failed.Find(at) is null);
    }

    /// <summary>
    /// Adds the record that a read at <paramref name="from"/> found to <see cref="Order"/>, if it is the next one. Returns true if the
    /// scan has passed <paramref name="from"/>.
    /// </summary>
    public bool Scan(Offset from, Entry record, bool mayCache)
    {
        Offset at = record.Offset;
        _ = Reach(from, at);
        if (Order is null || at != FreshFrom(Next))
        {
            return Order is not null && FreshFrom(Next) > from;
        }

        Next = at.Next;
        Order.Add(at, KeyOrder.HashOf(record), mayCache ? record with { Value = record.Value.ToArray() } : null, record.Timestamp);
        if (IsTracked(at))
        {
            Order.MarkDelivered(at);
        }

        return true;
    }

    /// <summary>
    /// Leases an available record until <paramref name="until"/> and returns its delivery count. First deliveries must be made in offset
    /// order.
    /// </summary>
    public int HandOut(Offset at, DeliveryStamp stamp, TimeSpan until, long member = 0, bool isolates = false)
    {
        int count = (Failed.Find(at)?.Count ?? 0) + 1;
        if (Failed.Find(at) is null)
        {
            Next = Offset.Max(Next, at.Next);
        }

        Failed.Remove(at);
        Order?.MarkDelivered(at);
        bool isLastAttempt = count >= Policy?.DeliveryLimit;
        LockIsolation isolation = isolates ? LockIsolation.WithNeighbours : LockIsolation.Unknown;
        Locks.Set(at, new RecordLock(stamp, until, count, member, isLastAttempt) { Isolation = isolation });
        return count;
    }

    /// <summary>
    /// Takes over the records that are in flight or awaiting redelivery from this node's previous coordinator. Takes nothing if that
    /// coordinator applied a seek in memory that never committed.
    /// </summary>
    public void Inherit(Deliveries before)
    {
        if (before.Era != Era)
        {
            return;
        }

        (Newest, _repeats) = (before.Newest, new(before._repeats));
        Suspects.CopyFrom(before.Suspects);
        foreach ((Offset at, RecordLock held) in before.Locks.All)
        {
            if (held.Count > 1)
            {
                Record(new FailedDelivery(at, held.Count - 1));
            }

            Resume(at, held);
        }

        foreach ((FailedDelivery failure, TimeSpan due) in before.Failed.All)
        {
            Record(failure, due);
        }
    }

    /// <summary>Returns a record's lock to the consumer whose acknowledgement the previous coordinator did not write.</summary>
    public void Resume(Offset at, DeliveryStamp stamp, TimeSpan until)
    {
        if (Locks.Find(at) is null && !IsDead(at))
        {
            Resume(at, new RecordLock(stamp, until, (Failed.Find(at)?.Count ?? 0) + 1));
        }
    }

    /// <summary>
    /// Cancels a delivery that the previous coordinator prepared but never sent to the consumer. Call before the first new delivery.
    /// </summary>
    public void Withdraw(Offset at, DeliveryStamp stamp)
    {
        if (Locks.Find(at) is { } held && held.Stamp == stamp)
        {
            Locks.Remove(at);
            if (held.Count > 1)
            {
                Track(new FailedDelivery(at, held.Count - 1));
            }
        }
    }

    /// <summary>Notes a failure, which is then stored unless it is known already.</summary>
    public void Record(FailedDelivery failure, TimeSpan due = default)
    {
        if (Acked.Contains(failure.Offset) && failure.Kind == FailureKind.Retry)
        {
            return;
        }

        bool isKnown = Failed.Find(failure.Offset) is { } known && known with { Backoff = default } == failure;
        if (failure.Count > 0 && !isKnown)
        {
            _unstored[failure.Offset] = failure;
        }

        Track(failure, due);
    }

    /// <summary>True if the record awaits its dead letter.</summary>
    public bool IsDead(Offset at) => Failed.Find(at) is { Kind: not FailureKind.Retry };

    /// <summary>True if the record awaits its dead letter or may already have one, so that it can no longer be accepted.</summary>
    public bool IsGivenUp(Offset at) => IsDead(at) || (Acked.Contains(at) && _archived.MayContain(at));

    /// <summary>Checks whether the delivery with this offset and stamp can still be acknowledged.</summary>
    public ReceiptVerdict Judge(Offset at, DeliveryStamp stamp)
    {
        if (stamp <= Era)
        {
            return ReceiptVerdict.Late;
        }

        if (Acked.Contains(at))
        {
            return ReceiptVerdict.Done;
        }

        return Locks.Find(at) is { } held && held.Stamp != stamp ? ReceiptVerdict.Late : ReceiptVerdict.Good;
    }

    /// <summary>Acknowledges a range, regardless of which consumers hold its records.</summary>
    public void Acknowledge(OffsetRange range)
    {
        if (Failed.Dead.Count > 0)
        {
            _archived = _archived.With(Failed.Dead.SkipWhile(at => at < range.From).TakeWhile(at => at < range.To));
        }

        for (Offset at = range.From; at < range.To && Tracked > 0; at = at.Next)
        {
            Forget(at);
        }

        Acked.Add(range);
        Next = Offset.Max(Next, Acked.Position);
    }

    /// <summary>Queues a record for redelivery. Returns Late if it was already redelivered or acknowledged.</summary>
    /// <remarks><paramref name="delay"/> replaces the backoff.</remarks>
    public ReceiptVerdict Release(
        Offset at, DeliveryStamp stamp, TimeSpan now = default, TimeSpan? delay = null, string? reason = null, string? error = null)
    {
        ReceiptVerdict verdict = Judge(at, stamp);
        if (verdict == ReceiptVerdict.Good)
        {
            Suspects.Remove(at); // The consumer has survived the record.
            Fail(at, now, delay, reason, error);
        }

        return verdict == ReceiptVerdict.Done ? ReceiptVerdict.Late : verdict;
    }

    /// <summary>
    /// Undoes a delivery that the consumer did not process. After a first delivery, the record waits with the count 0, which is not stored.
    /// </summary>
    /// <remarks>With <paramref name="now"/>, a suspect returns after a pause. Its consumer cannot run it, and would get it again.</remarks>
    public ReceiptVerdict ReleaseUnused(Offset at, DeliveryStamp stamp, TimeSpan? now = null)
    {
        if (Locks.Find(at) is not { } held || held.Stamp != stamp)
        {
            return ReceiptVerdict.Late;
        }

        Locks.Remove(at);
        TimeSpan? due = Suspects.Contains(at) ? now + CrashSuspects.ReturnPause : null;
        Track(new FailedDelivery(at, held.Count - 1), due.GetValueOrDefault());
        return ReceiptVerdict.Good;
    }

    /// <summary>Releases a record of a closed share session. The client may only have prefetched it, so a last attempt repeats.</summary>
    public ReceiptVerdict Abandon(Offset at, DeliveryStamp stamp, TimeSpan now)
    {
        if (_repeats.GetValueOrDefault(at) == RepeatsMax || Defer(at, stamp, now) != ReceiptVerdict.Good)
        {
            return Release(at, stamp, now);
        }

        _repeats[at] = _repeats.GetValueOrDefault(at) + 1;
        return ReceiptVerdict.Good;
    }

    /// <summary>Cancels a last attempt. The delay varies, so that the last attempts of two topics do not keep colliding.</summary>
    public ReceiptVerdict Defer(Offset at, DeliveryStamp stamp, TimeSpan now)
    {
        if (Locks.Find(at) is not { IsLastAttempt: true } held || held.Stamp != stamp)
        {
            return ReceiptVerdict.Late;
        }

        Locks.Remove(at);
        Track(new FailedDelivery(at, held.Count - 1), now + TimeSpan.FromMilliseconds(100 + (now.Ticks % 401)));
        return ReceiptVerdict.Good;
    }

    /// <summary>Ends a record's backoff. Returns false if it does not await a retry.</summary>
    public bool TryEndBackoff(Offset at)
    {
        if (Failed.Find(at) is not { Kind: FailureKind.Retry, Count: > 0 } failure)
        {
            return false;
        }

        Failed.Set(failure);
        _unstored[at] = failure;
        return true;
    }

    /// <summary>Ends the deliveries of a record whose receipt is valid. A repetition must not replace the record's stamp.</summary>
    public void Reject(Offset at, string? reason = null, string? error = null)
    {
        if (IsDead(at))
        {
            return;
        }

        int count = Math.Max(1, Locks.Find(at)?.Count ?? Failed.Find(at)?.Count ?? 0);
        Record(new FailedDelivery(at, count, FailureKind.Rejected) { Reason = reason, Error = error });
        Locks.Remove(at);
    }

    /// <summary>Extends a lease to <paramref name="until"/>. Returns Late if the lease has ended.</summary>
    public ReceiptVerdict Extend(Offset at, DeliveryStamp stamp, TimeSpan until, bool runsAlone = false)
    {
        if (stamp <= Era || Locks.Find(at) is not { } held || held.Stamp != stamp)
        {
            return ReceiptVerdict.Late;
        }

        Locks.Set(at, held with { Until = until, Isolation = runsAlone ? LockIsolation.Alone : held.Isolation });
        return ReceiptVerdict.Good;
    }

    /// <summary>Seeks to <paramref name="position"/> and discards all delivery state.</summary>
    public void Place(Offset position, DeliveryStamp era)
    {
        (Locks, Failed, Acked) = (new RecordLocks(), new FailedRecords(), new AckedOffsets(position));
        Failed.SetDeliveryLimit(Policy?.DeliveryLimit ?? int.MaxValue);
        Order = Order is null ? null : new KeyOrder();
        _unstored.Clear();
        _repeats.Clear();
        Suspects.Clear();
        Trimmed = Skipped = default;
        _archived = ArchivedOffsets.None;
        Era = era;
        Next = position;
        _inheritedEnd = Offset.Zero;
    }

    /// <summary>Skips the records below the log start offset. Pending dead letters are still written.</summary>
    public void TrimTo(Offset start)
    {
        IEnumerable<Offset> tracked = Locks.All.Keys.Concat(Failed.All.Select(static item => item.Failure.Offset));
        foreach (Offset gone in tracked.Where(at => at < start && !IsDead(at)).ToArray())
        {
            Forget(gone);
        }

        Order?.RemoveBelow(start);
        Trimmed = Trimmed.With(Acked.GapsIn(new OffsetRange(Offset.Zero, start)));
        Acked.RaiseTo(start);
        Next = Offset.Max(Next, Acked.Position);
    }

    public bool IsTracked(Offset at) => Locks.Find(at) is not null || Failed.Find(at) is not null;

    private bool IsInOrder(Offset at) => Order?.IsFirst(at) != false;

    /// <summary>
    /// Finishes offsets that have no records, but none that is locked. Compaction removes a record because its key has a newer one, and
    /// that one must not overtake a running handler.
    /// </summary>
    private void SkipRemoved(Offset from, Offset to)
    {
        to = from < Next ? from.Next : to;
        if (from < Offset.Max(Next, _inheritedEnd))
        {
            to = Locks.All.Keys.Where(at => at >= from).Append(to).Min();
            IEnumerable<Offset> known = Failed.All.Select(static item => item.Failure.Offset).Append(from);
            Array.ForEach([.. known.Where(at => at >= from && at < to && !IsDead(at))], Forget);
        }

        if (from < to)
        {
            Skip(new OffsetRange(from, to));
        }
    }

    private void Skip(OffsetRange gap)
    {
        Skipped = Skipped.With(Acked.GapsIn(gap));
        Acked.Add(gap);
        Next = Offset.Max(Next, Acked.Position);
    }

    private void Resume(Offset at, RecordLock held)
    {
        if (!Acked.Contains(at))
        {
            _inheritedEnd = Offset.Max(_inheritedEnd, at.Next);
            Failed.Remove(at);
            Locks.Set(at, held);
        }
    }

    private void Track(FailedDelivery failure, TimeSpan due = default)
    {
        if (failure.Offset >= Next)
        {
            _inheritedEnd = Offset.Max(_inheritedEnd, failure.Offset.Next);
        }

        Order?.MarkDelivered(failure.Offset);
        Failed.Set(failure, due);
    }

    private void ExpireLock(Offset at, TimeSpan when)
    {
        RecordLock held = Locks.All[at];
        if (Suspects.NoteExpiry(at, held, Policy?.DeliveryLimit ?? int.MaxValue))
        {
            Fail(at, when, delay: null, reason: null, error: null);
        }
        else
        {
            _ = ReleaseUnused(at, held.Stamp);
        }
    }

    /// <summary>Only a delivery that was made as the last attempt, and therefore alone, can exhaust a record.</summary>
    private void Fail(Offset at, TimeSpan when, TimeSpan? delay, string? reason, string? error)
    {
        if (Locks.Find(at) is { } held)
        {
            Locks.Remove(at);
            FailureKind kind = held.IsLastAttempt && held.Count >= Policy?.DeliveryLimit ? FailureKind.Exhausted : FailureKind.Retry;
            TimeSpan backoff = delay ?? Policy?.DelayAfter(held.Count) ?? TimeSpan.Zero;
            TimeSpan due = backoff > TimeSpan.Zero ? when + backoff : default;
            Record(new FailedDelivery(at, held.Count, kind) { Reason = reason, Error = kind == FailureKind.Retry ? null : error }, due);
        }
    }

    private void Forget(Offset at)
    {
        Locks.Remove(at);
        Failed.Remove(at);
        Order?.Remove(at);
        _repeats.Remove(at);
        Suspects.Remove(at);
    }
}
