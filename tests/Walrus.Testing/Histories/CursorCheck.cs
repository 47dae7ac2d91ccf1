namespace Walrus.Testing.Histories;

/// <summary>
/// The fourth step of the check: the shared cursor in one partition (see <see cref="HistoryChecker"/>). A GET with an unknown outcome may
/// have moved the cursor in any partition. Each partition counts all such GETs, and <see cref="CheckTogether"/> checks the total.
/// </summary>
internal sealed class CursorCheck
{
    private readonly IReadOnlyList<PlacedEntry?> _log;
    private readonly AppendTimes _appends;
    private readonly Operation?[] _takers;
    private readonly Bound[] _after;
    private readonly Operation[] _unknown;
    private readonly Operation[] _empty;

    public CursorCheck(History history, EntryPlaces places, AppendTimes appends, int partition)
    {
        _log = places.Log(partition);
        _appends = appends;
        _takers = new Operation?[_log.Count];
        _after = new Bound[_log.Count];
        Operation[] takes = [.. history.Operations.Where(operation => operation.Kind == OperationKind.Take)];
        Given =
        [
            .. takes.Where(take => take.Outcome == OperationOutcome.Done && (places.Find(take.Values[0])?.Partition ?? 0) == partition),
        ];
        _unknown = [.. takes.Where(take => take.Outcome == OperationOutcome.Unknown).OrderBy(take => take.Started)];
        _empty = [.. takes.Where(take => take.Outcome == OperationOutcome.Empty).OrderBy(take => take.Started)];
    }

    private Operation[] Given { get; }

    public IEnumerable<Contradiction> Check(EntryPlaces places)
    {
        List<Contradiction> found = [.. Place(places)];
        if (found.Count == 0)
        {
            found.AddRange(Pass());
        }

        if (found.Count == 0)
        {
            found.AddRange(Order());
        }

        return found.Count > 0 ? found : Empties();
    }

    /// <summary>Each skipped record, in any partition, needs its own GET with an unknown outcome that began early enough.</summary>
    public static IEnumerable<Contradiction> CheckTogether(IReadOnlyList<CursorCheck> partitions)
    {
        Operation[] unknown = partitions[0]._unknown;
        (PlacedEntry Entry, Operation By)[] passed =
            [.. partitions.SelectMany(partition => partition.PassedOver()).OrderBy(gap => gap.By.Ended)];
        for (int i = 0; i < passed.Length; i++)
        {
            if (i >= unknown.Length || unknown[i].Started > passed[i].By.Ended)
            {
                yield return HistoryWords.Tell(
                    Breach.Skipped,
                    $"the cursors skipped {i + 1} records without delivering them, {HistoryWords.Value(passed[i].Entry.Value)} "
                        + $"among them, and only {Math.Min(i, unknown.Length)} GETs with an unknown outcome began in time",
                    passed[i].Entry.Append,
                    passed[i].By);
                yield break;
            }
        }
    }

    /// <summary>Returns each undelivered record below a delivered one, with the first GET to complete above it.</summary>
    private IEnumerable<(PlacedEntry Entry, Operation By)> PassedOver()
    {
        Operation? first = null;
        for (int offset = _log.Count - 1; offset >= 0; offset--)
        {
            if (_takers[offset] is { } taker)
            {
                first = first is null || taker.Ended < first.Ended ? taker : first;
            }
            else if (first is not null)
            {
                yield return (_log[offset]!, first);
            }
        }
    }

    /// <summary>Maps each offset to the GET that received it.</summary>
    private IEnumerable<Contradiction> Place(EntryPlaces places)
    {
        foreach (Operation take in Given)
        {
            string value = HistoryWords.Value(take.Values[0]);
            if (places.Find(take.Values[0]) is not { } place)
            {
                yield return places.AppendOf(take.Values[0]) is { } append
                    ? HistoryWords.Tell(Breach.Differs, $"GET returned {value}, which is not in the log", append, take)
                    : HistoryWords.Tell(Breach.Invented, $"no client sent {value}", take);
            }
            else if (_takers[place.Offset] is { } other)
            {
                yield return HistoryWords.Tell(
                    Breach.HandedOutTwice, $"two GETs received {value}, at offset {place.Offset}", other, take);
            }
            else
            {
                _takers[place.Offset] = take;
            }
        }
    }

    /// <summary>
    /// Finds the earliest time at which the cursor passed each offset: the start of the GET that received it, or of an unknown GET that may
    /// have. The earliest unknown GETs take the lowest offsets, which is the most lenient choice. An offset without such a GET was not
    /// passed.
    /// </summary>
    private IEnumerable<Contradiction> Pass()
    {
        int last = Array.FindLastIndex(_takers, taker => taker is not null);
        int used = 0;
        for (int offset = 0; offset < _log.Count; offset++)
        {
            if (_takers[offset] is { } taker)
            {
                _after[offset] = Bound.After(taker);
            }
            else if (used < _unknown.Length)
            {
                _after[offset] = Bound.After(_unknown[used++]);
            }
            else if (offset < last)
            {
                string spare = _unknown.Length == 0
                    ? "no GET has an unknown outcome"
                    : $"{_unknown.Length} GETs with an unknown outcome account for others";
                yield return HistoryWords.Tell(
                    Breach.Skipped,
                    $"the cursor skipped {HistoryWords.Value(_log[offset]!.Value)} at offset {offset} without delivering it "
                        + $"({spare})",
                    _log[offset]!.Append,
                    _takers[last]!);
            }
            else
            {
                _after[offset] = Bound.Latest;
            }
        }
    }

    /// <summary>
    /// No record at or below an offset may have been appended or passed after the end of the GET that received that offset.
    /// </summary>
    private IEnumerable<Contradiction> Order()
    {
        Bound sent = Bound.Earliest;
        Bound passed = Bound.Earliest;
        for (int offset = 0; offset < _log.Count; offset++)
        {
            sent = sent.Max(_appends.After[offset]);
            passed = passed.Max(_after[offset]);
            if (_takers[offset] is not { } taker)
            {
                continue;
            }

            string value = HistoryWords.Value(taker.Values[0]);
            if (sent.Time > taker.Ended)
            {
                yield return HistoryWords.Tell(
                    Breach.TooEarly, $"GET returned {value} at offset {offset} before it can have been in the log", sent.By!, taker);
            }

            if (passed.Time > taker.Ended)
            {
                yield return passed.By!.Outcome == OperationOutcome.Unknown
                    ? HistoryWords.Tell(
                        Breach.Skipped,
                        $"GET returned {value} at offset {offset}, but an earlier record was not delivered: "
                            + $"the only GET that could have received it began later",
                        taker,
                        passed.By)
                    : HistoryWords.Tell(
                        Breach.HandedOutOfOrder,
                        $"GET returned {value} at offset {offset}, and a GET that began after it ended returned an earlier record",
                        taker,
                        passed.By);
            }
        }
    }

    /// <summary>
    /// EMPTY needs a moment during the request at which the cursor had passed every record in the log. A record rules out the moments at
    /// which it was definitely in the log and definitely not passed. Both bounds rise with the offset. The search therefore starts with the
    /// request, and skips to the end of the interval that the highest such record rules out.
    /// </summary>
    private IEnumerable<Contradiction> Empties()
    {
        Bound[] there = There();
        Bound[] passed = Passed();
        foreach (Operation take in _empty)
        {
            List<Operation> against = [take];
            long moment = take.Started;
            string last = "";
            while (moment <= take.Ended)
            {
                int offset = HighestBelow(there, moment);
                if (offset < 0 || passed[offset].Time <= moment)
                {
                    break;
                }

                last = $"offset {offset}";
                against.AddRange([.. new[] { there[offset].By, passed[offset].By }.OfType<Operation>()]);
                moment = passed[offset].Time;
            }

            if (moment > take.Ended)
            {
                yield return HistoryWords.Tell(
                    Breach.EmptyUnjustified,
                    $"GET returned EMPTY, but an undelivered record was in the log at every moment of the request ({last} at "
                        + $"the end)",
                    against);
            }
        }
    }

    /// <summary>The latest time at which each offset entered the log, including the bounds of higher offsets.</summary>
    private Bound[] There()
    {
        Bound[] there = new Bound[_log.Count];
        Bound earliest = Bound.Latest;
        for (int offset = _log.Count - 1; offset >= 0; offset--)
        {
            Bound given = _takers[offset] is { } taker ? Bound.Before(taker) : Bound.Latest;
            there[offset] = earliest = earliest.Min(_appends.Before[offset]).Min(given);
        }

        return there;
    }

    /// <summary>The earliest time at which each offset was passed, including the bounds of lower offsets.</summary>
    private Bound[] Passed()
    {
        Bound[] passed = new Bound[_log.Count];
        Bound latest = Bound.Earliest;
        for (int offset = 0; offset < _log.Count; offset++)
        {
            passed[offset] = latest = latest.Max(_appends.After[offset]).Max(_after[offset]);
        }

        return passed;
    }

    private static int HighestBelow(Bound[] rising, long moment)
    {
        int low = 0;
        int high = rising.Length;
        while (low < high)
        {
            int middle = (low + high) / 2;
            if (rising[middle].Time < moment)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low - 1;
    }
}
