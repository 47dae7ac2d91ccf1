namespace Walrus.Testing.Histories;

/// <summary>
/// The last step: what a consumer group was given. A group may be given an entry again whenever its owner changes, and nobody outside knows
/// when that is; so this finds what no owner and no sequence of owners may do:
/// <list type="bullet">
/// <item>What a group is given is the entry at that place, and was there.</item>
/// <item>What was acknowledged, with an answer, or taken for good is not given to anybody who asks afterwards.</item>
/// <item>While an entry is a consumer's, the same owner gives it to nobody else. That it is the same owner is known by its count, which
/// goes on.</item>
/// <item>First deliveries follow the order of the partition. An entry below one that was given, which had never been given itself, needs a
/// request that may have had it and whose answer was lost.</item>
/// <item>"Nothing there" needs that nothing was there: no entry that was in the log before the question, and that until its answer had been
/// given to nobody.</item>
/// </list>
/// </summary>
internal sealed class GroupCheck
{
    private readonly EntryPlaces _places;
    private readonly AppendTimes[] _appends;
    private readonly string _group;
    private readonly Operation[] _given;
    private readonly Operation[] _lost;
    private readonly Operation[] _empty;
    private readonly Operation[] _settled;

    public GroupCheck(History history, EntryPlaces places, AppendTimes[] appends, string group)
    {
        _places = places;
        _appends = appends;
        _group = group;
        Operation[] asked =
        [
            .. history.Operations.Where(operation => operation.Kind == OperationKind.Receive && operation.Group == group)
            .OrderBy(operation => operation.Started),
        ];
        _given = [.. asked.Where(operation => operation.Outcome == OperationOutcome.Done)];
        _lost = [.. asked.Where(operation => operation.Outcome == OperationOutcome.Unknown || operation.MayBeRepeated)];
        _empty = [.. asked.Where(operation => operation.Outcome == OperationOutcome.Empty)];
        _settled = [.. history.Operations.Where(operation => operation.Kind == OperationKind.Settle && operation.Group == group)];
    }

    public IEnumerable<Contradiction> Check()
    {
        List<Contradiction> found = [.. _given.SelectMany(Place)];
        if (found.Count > 0)
        {
            return found;
        }

        ILookup<(int Partition, long Offset), (Operation By, GivenEntry Entry)> deliveries = _given
            .SelectMany(operation => operation.Given.Select(entry => (By: operation, Entry: entry)))
            .ToLookup(each => (each.Entry.Partition, each.Entry.Offset));
        ILookup<(int Partition, long Offset), Operation> settled =
            _settled.ToLookup(operation => (operation.Given[0].Partition, operation.Given[0].Offset));
        found.AddRange(deliveries.SelectMany(entry => Again([.. entry], [.. settled[entry.Key]])));
        for (int partition = 0; partition < _appends.Length; partition++)
        {
            Operation?[] first = First(deliveries, partition);
            found.AddRange(PassedOver(first, partition));
            found.AddRange(Empties(first, partition));
        }

        return found;
    }

    /// <summary>Each entry is that of the log, and was there when it was given.</summary>
    private IEnumerable<Contradiction> Place(Operation operation)
    {
        foreach (GivenEntry entry in operation.Given)
        {
            string value = HistoryWords.Value(entry.Value);
            if (_places.AppendOf(entry.Value) is not { } append)
            {
                yield return HistoryWords.Tell(Breach.Invented, $"nobody sent {value}", operation);
            }
            else if (_places.Find(entry.Value) != (entry.Partition, entry.Offset))
            {
                yield return HistoryWords.Tell(
                    Breach.Differs,
                    $"group {_group} was given {value} as offset {entry.Offset} of partition {entry.Partition}, where it is not",
                    append,
                    operation);
            }
            else if (_appends[entry.Partition].After[entry.Offset] is var after && after.Time > operation.Ended)
            {
                yield return HistoryWords.Tell(
                    Breach.TooEarly, $"group {_group} was given {value} before it can have been in the log", after.By!, operation);
            }
        }
    }

    /// <summary>Deliveries of one entry, against what was done with it and against one another.</summary>
    private IEnumerable<Contradiction> Again((Operation By, GivenEntry Entry)[] deliveries, Operation[] settled)
    {
        string value = HistoryWords.Value(deliveries[0].Entry.Value);
        Operation? done = settled.Where(operation => operation is { IsAcknowledgement: true, Outcome: OperationOutcome.Done })
            .Concat(deliveries.Select(delivery => delivery.By).Where(operation => operation.Visibility is null))
            .MinBy(operation => operation.Ended);
        foreach ((Operation by, GivenEntry entry) in deliveries)
        {
            if (done is not null && by.Started > done.Ended)
            {
                yield return HistoryWords.Tell(
                    Breach.DeliveredAgain, $"group {_group} was given {value} again, which it was done with", done, by);
            }

            // One of these was the delivery before. It was handed out after its request began, so it was its consumer's until so long after
            // that at least.
            Operation[] before =
            [
                .. deliveries.Where(delivery => delivery.Entry.Count == entry.Count - 1 && delivery.By.Started < by.Ended)
                .Select(delivery => delivery.By),
            ];
            if (before.Length > 0 && Array.TrueForAll(before, earlier => earlier.Started + earlier.Visibility > by.Ended)
                && !Array.Exists(
                    settled,
                    operation =>
                        !operation.IsAcknowledgement && operation.Outcome != OperationOutcome.NotDone && operation.Started < by.Ended))
            {
                yield return HistoryWords.Tell(
                    Breach.DeliveredTooSoon, $"group {_group} was given {value} again while it was another consumer's", before[0], by);
            }
        }
    }

    /// <summary>By offset, the request that was given the entry and began first; null for none.</summary>
    private Operation?[] First(ILookup<(int Partition, long Offset), (Operation By, GivenEntry Entry)> deliveries, int partition) =>
        [
            .. Enumerable.Range(0, _places.Log(partition).Count)
            .Select(offset => deliveries[(partition, offset)].Select(delivery => delivery.By).MinBy(by => by.Started)),
        ];

    private IEnumerable<Contradiction> PassedOver(Operation?[] first, int partition)
    {
        Operation? above = null;
        int excused = 0;
        for (int offset = first.Length - 1; offset >= 0; offset--)
        {
            if (above is not null
                && (first[offset] is not { } by || by.Started > above.Ended)
                && ++excused > _lost.Where(operation => operation.Started < above.Ended).Sum(operation => operation.GivenMax))
            {
                yield return HistoryWords.Tell(
                    Breach.PassedOver,
                    $"group {_group} was given an entry of partition {partition}, and "
                        + $"{HistoryWords.Value(_places.Log(partition)[offset]!.Value)} at offset {offset} below it had not been given to "
                        + $"anybody",
                    [above, .. new[] { first[offset] }.OfType<Operation>()]);
                yield break;
            }

            above = first[offset] is { } given && (above is null || given.Ended < above.Ended) ? given : above;
        }
    }

    private IEnumerable<Contradiction> Empties(Operation?[] first, int partition)
    {
        Bound[] there = _appends[partition].Before;
        foreach (Operation empty in _empty)
        {
            int waiting = Enumerable.Range(0, first.Length)
                .Count(offset => there[offset].Time < empty.Started && (first[offset] is not { } by || by.Started > empty.Ended));
            if (waiting > _lost.Where(operation => operation.Started < empty.Ended).Sum(operation => operation.GivenMax))
            {
                int offset = Enumerable.Range(0, first.Length)
                    .First(offset => there[offset].Time < empty.Started && (first[offset] is not { } by || by.Started > empty.Ended));
                yield return HistoryWords.Tell(
                    Breach.EmptyUnjustified,
                    $"group {_group} was told that there is nothing, and {HistoryWords.Value(_places.Log(partition)[offset]!.Value)} at "
                        + $"offset {offset} of partition {partition} was there and had been given to nobody",
                    [there[offset].By!, empty]);
                yield break;
            }
        }
    }
}
