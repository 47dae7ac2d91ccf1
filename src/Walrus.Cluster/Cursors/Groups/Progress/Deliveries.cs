using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>What a receipt is worth.</summary>
internal enum ReceiptVerdict
{
    /// <summary>The entry is with this consumer or with none: the request may be carried out.</summary>
    Good = 0,

    /// <summary>The entry is done with already: there is nothing to do.</summary>
    Done = 1,

    /// <summary>The entry was handed out again meanwhile, or the group was put elsewhere: the receipt says nothing any more.</summary>
    Late = 2,
}

/// <summary>
/// One partition's entries on their way through a group: handed out, given back, acknowledged. Decides only, time comes in as how long the node has run;
/// what it remembers beside <see cref="Acked"/> is gone when another node becomes the owner. Pure, not for concurrent use.
/// </summary>
/// <remarks>
/// <code>
///   done | returned or in flight, done in ranges between | never handed out here, done in ranges between
///        Position                                        Next
/// </code>
/// Entries that were inherited at a rollover may lie beyond <see cref="Next"/>.
/// </remarks>
/// <param name="progress">Where it takes over, with nothing in flight; left alone.</param>
internal sealed class Deliveries(GroupProgress progress)
{
    private const int EndsSlack = 64;

    private readonly Dictionary<Offset, Flight> _flying = [];
    private readonly SortedDictionary<Offset, int> _returned = []; // With how often each was handed out.
    private readonly PriorityQueue<(Offset At, HandOutStamp Stamp), TimeSpan> _ends = new();
    private Offset _inheritedEnd;

    /// <summary>What is done with.</summary>
    public AckedOffsets Acked { get; private set; } = progress.Acked.Copy();

    /// <summary>When the group was put where it began: receipts from before say nothing.</summary>
    public HandOutStamp Era { get; set; } = progress.Era;

    /// <summary>Everything below was handed out by this owner, or is done with.</summary>
    public Offset Next { get; private set; } = progress.Acked.Position;

    /// <summary>Past the last entry that was handed out or is done with.</summary>
    public Offset Reached => Offset.Max(Offset.Max(Next, _inheritedEnd), Acked.Above is [.., var last] ? last.To : Offset.Zero);

    /// <summary>The last segment that the partition had when the group came so far, see <see cref="PartitionMetadata.CutBelow"/>; 0 when unknown.</summary>
    public SegmentNumber Newest { get; set; } = progress.Newest;

    /// <summary>Entries that consumers have.</summary>
    public int InFlight => _flying.Count;

    /// <summary>Entries that were handed out and came back.</summary>
    public int Returned => _returned.Count;

    /// <summary>When the next entry comes back by itself; null when none is in flight.</summary>
    public TimeSpan? NextEnd
    {
        get
        {
            while (_ends.TryPeek(out (Offset At, HandOutStamp Stamp) end, out TimeSpan at))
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

    /// <summary>Entries whose time has passed come back. True when there was one.</summary>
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

    /// <summary>The first entries that came back, in order, at most so many: to be handed out before others.</summary>
    public IReadOnlyList<Offset> PeekReturned(int max) => [.. _returned.Keys.Take(max)];

    /// <summary>The first entry from <paramref name="at"/> on that is not in flight, returned or done with.</summary>
    public Offset FreshFrom(Offset at)
    {
        at = Acked.SkipFrom(Offset.Max(at, Next));
        while (at < _inheritedEnd && IsTracked(at))
        {
            at = Acked.SkipFrom(at.Next);
        }

        return at;
    }

    /// <summary>True when the entry may be handed out.</summary>
    public bool IsAvailable(Offset at) => !Acked.Contains(at) && !_flying.ContainsKey(at);

    /// <summary>The first entry from <paramref name="from"/> on is the one at <paramref name="at"/>: offsets before it have none, and are done with. True when it can be handed out;
    /// an entry that came back is found by its own offset only, so that one search finds it once.</summary>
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
    /// Gives an available entry to a consumer until <paramref name="until"/>, and says how often it was handed out by now. Of those not handed out before, the
    /// first goes first.
    /// </summary>
    public int HandOut(Offset at, HandOutStamp stamp, TimeSpan until)
    {
        if (!_returned.Remove(at, out int before))
        {
            Next = Offset.Max(Next, at.Next);
        }

        Fly(at, new Flight(stamp, until, before + 1));
        return before + 1;
    }

    /// <summary>
    /// Takes over what consumers have and what came back from this node's owner of the segment before. After a seek that the log does not have, nothing of it
    /// holds.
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

    /// <summary>A consumer has the entry from the owner before, unless it is done with or tracked already.</summary>
    public void Resume(Offset at, HandOutStamp stamp, TimeSpan until, int count)
    {
        if (!Acked.Contains(at) && !IsTracked(at))
        {
            _inheritedEnd = Offset.Max(_inheritedEnd, at.Next);
            Fly(at, new Flight(stamp, until, count));
        }
    }

    /// <summary>An inherited entry never reached the consumer that it was meant for. Only before anything is handed out here.</summary>
    public void Withdraw(Offset at, HandOutStamp stamp)
    {
        if (IsFlying(at, stamp, out _))
        {
            Forget(at);
        }
    }

    /// <summary>What a receipt is worth for acknowledging.</summary>
    public ReceiptVerdict Judge(Offset at, HandOutStamp stamp)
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

    /// <summary>The entries are acknowledged, whichever consumer has them.</summary>
    public void Acknowledge(OffsetRange range)
    {
        for (Offset at = range.From; at < range.To && _flying.Count + _returned.Count > 0; at = at.Next)
        {
            Forget(at);
        }

        Acked.Add(range);
        Next = Offset.Max(Next, Acked.Position);
    }

    /// <summary>The consumer gives the entry back. Late when another consumer has it by now, or it is acknowledged.</summary>
    public ReceiptVerdict Release(Offset at, HandOutStamp stamp)
    {
        ReceiptVerdict verdict = Judge(at, stamp);
        if (verdict == ReceiptVerdict.Good && _flying.ContainsKey(at))
        {
            Return(at);
        }

        return verdict == ReceiptVerdict.Done ? ReceiptVerdict.Late : verdict;
    }

    /// <summary>The consumer needs longer, until <paramref name="until"/>. Late when the entry has come back.</summary>
    public ReceiptVerdict Extend(Offset at, HandOutStamp stamp, TimeSpan until)
    {
        if (stamp <= Era || !IsFlying(at, stamp, out Flight flight))
        {
            return ReceiptVerdict.Late;
        }

        Fly(at, flight with { Until = until });
        return ReceiptVerdict.Good;
    }

    /// <summary>A seek: everything that was handed out is forgotten.</summary>
    public void Place(Offset position, HandOutStamp era)
    {
        _flying.Clear();
        _returned.Clear();
        _ends.Clear();
        Acked = new AckedOffsets(position);
        Era = era;
        Next = position;
        _inheritedEnd = Offset.Zero;
    }

    /// <summary>Entries below <paramref name="start"/> are trimmed and never handed out.</summary>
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

    private bool IsFlying(Offset at, HandOutStamp stamp, out Flight flight) => _flying.TryGetValue(at, out flight) && flight.Stamp == stamp;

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

    /// <summary>Ends of what is not in flight any more are left behind; when they are the most, they go.</summary>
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

    /// <summary>An entry that a consumer has.</summary>
    private readonly record struct Flight(HandOutStamp Stamp, TimeSpan Until, int Count);
}
