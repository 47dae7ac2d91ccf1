using Walrus.Storage;

namespace Walrus.Cluster;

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

/// <summary>A group's delivery state for one partition. Only <see cref="Acked"/> is persistent. No I/O; not thread-safe.</summary>
/// <remarks>
/// All offsets below the position of <see cref="Acked"/> are acknowledged. From there to <see cref="Next"/>, each record is in flight,
/// awaiting redelivery or individually acknowledged. Deliveries taken over from the previous coordinator may be beyond <see cref="Next"/>.
/// </remarks>
internal sealed class Deliveries(GroupProgress progress)
{
    private const int EndsSlack = 64;

    private readonly Dictionary<Offset, Flight> _flying = [];
    private readonly SortedDictionary<Offset, int> _returned = []; // Offset to delivery count.
    private readonly PriorityQueue<(Offset At, DeliveryStamp Stamp), TimeSpan> _ends = new();
    private Offset _inheritedEnd;

    public AckedOffsets Acked { get; private set; } = progress.Acked.Copy();

    /// <summary>The logical timestamp of the group's creation or last seek. Receipts for earlier deliveries are stale.</summary>
    public DeliveryStamp Era { get; set; } = progress.Era;

    /// <summary>
    /// The offset at which to look for undelivered records. Every lower offset was delivered by this coordinator or is acknowledged.
    /// </summary>
    public Offset Next { get; private set; } = progress.Acked.Position;

    /// <summary>The offset after the highest delivered or acknowledged record.</summary>
    public Offset Reached => Offset.Max(Offset.Max(Next, _inheritedEnd), Acked.Above is [.., var last] ? last.To : Offset.Zero);

    /// <summary>
    /// The number of the consumed partition's newest segment when the group last advanced, or 0 if unknown. It is later compared with the
    /// metadata to detect that the partition lost records that the group had already read, in which case the group must rewind.
    /// </summary>
    public SegmentNumber Newest { get; set; } = progress.Newest;

    /// <summary>The number of records leased to consumers.</summary>
    public int InFlight => _flying.Count;

    /// <summary>The number of records awaiting redelivery.</summary>
    public int Returned => _returned.Count;

    /// <summary>The earliest visibility deadline, or null if nothing is in flight.</summary>
    public TimeSpan? NextEnd
    {
        get
        {
            while (_ends.TryPeek(out (Offset At, DeliveryStamp Stamp) end, out TimeSpan at))
            {
                if (IsFlying(end.At, end.Stamp, out Flight flight) && flight.Until == at)
                {
                    return at;
                }

                _ends.Dequeue();
            }

            return null;
        }
    }

    /// <summary>Queues timed-out records for redelivery. Returns true if there were any.</summary>
    public bool Expire(TimeSpan now)
    {
        bool hasAny = false;
        while (NextEnd is { } end && end <= now)
        {
            Return(_ends.Dequeue().At);
            hasAny = true;
        }

        return hasAny;
    }

    /// <summary>Returns the lowest <paramref name="max"/> offsets awaiting redelivery.</summary>
    public IReadOnlyList<Offset> PeekReturned(int max) => [.. _returned.Keys.Take(max)];

    /// <summary>Returns the first offset at or after <paramref name="at"/> that is not in flight, released or acknowledged.</summary>
    public Offset FreshFrom(Offset at)
    {
        at = Acked.SkipFrom(Offset.Max(at, Next));
        while (at < _inheritedEnd && IsTracked(at))
        {
            at = Acked.SkipFrom(at.Next);
        }

        return at;
    }

    /// <summary>True if the record is neither acknowledged nor in flight.</summary>
    public bool IsAvailable(Offset at) => !Acked.Contains(at) && !_flying.ContainsKey(at);

    /// <summary>
    /// Handles a read that started at <paramref name="from"/> and found its first record at <paramref name="at"/>. The offsets in between
    /// have no records, so they are marked as acknowledged. Returns true if the record can be delivered. If the record awaits redelivery,
    /// that also requires the two offsets to be equal, so that one response cannot contain it twice.
    /// </summary>
    public bool Reach(Offset from, Offset at)
    {
        if (from < at)
        {
            Forget(from);
            Acked.Add(new OffsetRange(from, at));
            Next = Offset.Max(Next, Acked.Position);
        }

        return IsAvailable(at) && (from == at || !_returned.ContainsKey(at));
    }

    /// <summary>
    /// Leases an available record until <paramref name="until"/> and returns its delivery count. First deliveries must be made in offset
    /// order.
    /// </summary>
    public int HandOut(Offset at, DeliveryStamp stamp, TimeSpan until)
    {
        if (!_returned.Remove(at, out int before))
        {
            Next = Offset.Max(Next, at.Next);
        }

        Fly(at, new Flight(stamp, until, before + 1));
        return before + 1;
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

        Newest = before.Newest;
        foreach ((Offset at, Flight flight) in before._flying)
        {
            Resume(at, flight.Stamp, flight.Until, flight.Count);
        }

        foreach ((Offset at, int count) in before._returned)
        {
            Resume(at, default, TimeSpan.Zero, count);
            Return(at);
        }
    }

    /// <summary>
    /// Marks a record as leased to the consumer that received it from the previous coordinator. Does nothing if the record is already
    /// acknowledged, in flight or awaiting redelivery.
    /// </summary>
    public void Resume(Offset at, DeliveryStamp stamp, TimeSpan until, int count)
    {
        if (!Acked.Contains(at) && !IsTracked(at))
        {
            _inheritedEnd = Offset.Max(_inheritedEnd, at.Next);
            Fly(at, new Flight(stamp, until, count));
        }
    }

    /// <summary>
    /// Cancels a delivery that the previous coordinator prepared but never sent to the consumer. Call before the first new delivery.
    /// </summary>
    public void Withdraw(Offset at, DeliveryStamp stamp)
    {
        if (IsFlying(at, stamp, out _))
        {
            Forget(at);
        }
    }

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

        return _flying.TryGetValue(at, out Flight flight) && flight.Stamp != stamp ? ReceiptVerdict.Late : ReceiptVerdict.Good;
    }

    /// <summary>Acknowledges a range, regardless of which consumers hold its records.</summary>
    public void Acknowledge(OffsetRange range)
    {
        for (Offset at = range.From; at < range.To && _flying.Count + _returned.Count > 0; at = at.Next)
        {
            Forget(at);
        }

        Acked.Add(range);
        Next = Offset.Max(Next, Acked.Position);
    }

    /// <summary>Queues a record for redelivery. Returns Late if it was already redelivered or acknowledged.</summary>
    public ReceiptVerdict Release(Offset at, DeliveryStamp stamp)
    {
        ReceiptVerdict verdict = Judge(at, stamp);
        if (verdict == ReceiptVerdict.Good && _flying.ContainsKey(at))
        {
            Return(at);
        }

        return verdict == ReceiptVerdict.Done ? ReceiptVerdict.Late : verdict;
    }

    /// <summary>Extends a lease to <paramref name="until"/>. Returns Late if the lease has ended.</summary>
    public ReceiptVerdict Extend(Offset at, DeliveryStamp stamp, TimeSpan until)
    {
        if (stamp <= Era || !IsFlying(at, stamp, out Flight flight))
        {
            return ReceiptVerdict.Late;
        }

        Fly(at, flight with { Until = until });
        return ReceiptVerdict.Good;
    }

    /// <summary>Seeks to <paramref name="position"/> and discards all delivery state.</summary>
    public void Place(Offset position, DeliveryStamp era)
    {
        _flying.Clear();
        _returned.Clear();
        _ends.Clear();
        Acked = new AckedOffsets(position);
        Era = era;
        Next = position;
        _inheritedEnd = Offset.Zero;
    }

    /// <summary>Skips the records below the log start offset.</summary>
    public void TrimTo(Offset start)
    {
        foreach (Offset gone in _flying.Keys.Concat(_returned.Keys).Where(at => at < start).ToArray())
        {
            Forget(gone);
        }

        Acked.RaiseTo(start);
        Next = Offset.Max(Next, Acked.Position);
    }

    private bool IsTracked(Offset at) => _flying.ContainsKey(at) || _returned.ContainsKey(at);

    private bool IsFlying(Offset at, DeliveryStamp stamp, out Flight flight) =>
        _flying.TryGetValue(at, out flight) && flight.Stamp == stamp;

    private void Return(Offset at)
    {
        if (_flying.Remove(at, out Flight flight))
        {
            _returned[at] = flight.Count;
        }
    }

    private void Forget(Offset at)
    {
        _flying.Remove(at);
        _returned.Remove(at);
    }

    /// <summary>
    /// Marks a record as held by a consumer and queues its visibility deadline. Outdated deadlines stay in the priority queue, which is
    /// rebuilt when they far outnumber the current ones.
    /// </summary>
    private void Fly(Offset at, Flight flight)
    {
        _flying[at] = flight;
        _ends.Enqueue((at, flight.Stamp), flight.Until);
        if (_ends.Count > (2 * _flying.Count) + EndsSlack)
        {
            _ends.Clear();
            foreach ((Offset flying, Flight other) in _flying)
            {
                _ends.Enqueue((flying, other.Stamp), other.Until);
            }
        }
    }

    /// <summary>The lease of an in-flight record.</summary>
    private readonly record struct Flight(DeliveryStamp Stamp, TimeSpan Until, int Count);
}
