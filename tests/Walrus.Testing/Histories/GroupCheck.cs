namespace Walrus.Testing.Histories;

/// <summary>
/// The last step of the check: the deliveries of a consumer group. A group may redeliver a record whenever its owner changes, and clients
/// cannot observe that. This therefore checks only what holds for any sequence of owners:
/// <list type="bullet">
/// <item>A delivered record is the one at that offset, and was in the log at that time.</item>
/// <item>A record that was taken, or whose acknowledgement was confirmed, is not delivered to a later request.</item>
/// <item>An owner does not redeliver a record while a consumer holds it. A consecutive delivery count identifies the same owner.</item>
/// <item>First deliveries follow the order of the partition. Each skipped record needs a request whose response was lost.</item>
/// <item>An empty response requires that no earlier record stayed undelivered during the whole request.</item>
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

    /// <summary>Each delivered record must match the log, and must have been in the log at that time.</summary>
    private IEnumerable<Contradiction> Place(Operation operation)
    {
        foreach (GivenEntry entry in operation.Given)
        {
            string value = HistoryWords.Value(entry.Value);
            if (_places.AppendOf(entry.Value) is not { } append)
            {
                yield return HistoryWords.Tell(Breach.Invented, $"no client sent {value}", operation);
            }
            else if (_places.Find(entry.Value) != (entry.Partition, entry.Offset))
            {
                yield return HistoryWords.Tell(
                    Breach.Differs,
                    $"group {_group} received {value} with the wrong offset {entry.Offset} of partition {entry.Partition}",
                    append,
                    operation);
            }
            else if (_appends[entry.Partition].After[entry.Offset] is var after && after.Time > operation.Ended)
            {
                yield return HistoryWords.Tell(
                    Breach.TooEarly, $"group {_group} received {value} before it can have been in the log", after.By!, operation);
            }
        }
    }

    /// <summary>Checks the deliveries of one record against its acknowledgements and against each other.</summary>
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
                    Breach.DeliveredAgain, $"group {_group} received {value} again after completing it", done, by);
            }

            // One of these is the previous delivery. Its consumer held the record for at least the visibility timeout, measured from the
            // start of its request.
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
                    Breach.DeliveredTooSoon, $"group {_group} received {value} again while another consumer held it", before[0], by);
            }
        }
    }

    /// <summary>For each offset, the earliest request that received the record, or null.</summary>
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
                    $"group {_group} received a record of partition {partition}, but "
                        + $"{HistoryWords.Value(_places.Log(partition)[offset]!.Value)} at offset {offset} below it was not delivered to "
                        + $"any consumer",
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
                    $"group {_group} got an empty response, but {HistoryWords.Value(_places.Log(partition)[offset]!.Value)} at "
                        + $"offset {offset} of partition {partition} was in the log and undelivered",
                    [there[offset].By!, empty]);
                yield break;
            }
        }
    }
}
