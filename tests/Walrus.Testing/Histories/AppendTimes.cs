namespace Walrus.Testing.Histories;

/// <summary>
/// The third step of the check: bounds the time at which each record entered the log. <see cref="After"/> is the start of its append, or of
/// a read that reported the log end at or below its offset. <see cref="Before"/> is its acknowledgement, or the end of a read that returned
/// it.
/// </summary>
internal sealed class AppendTimes
{
    public AppendTimes(History history, EntryPlaces places, int partition)
    {
        IReadOnlyList<PlacedEntry?> log = places.Log(partition);
        After = [.. log.Select(entry => Bound.After(entry!.Append))];
        Before = [.. log.Select(entry => BeforeOf(entry!))];
        foreach (Operation read in history.Operations)
        {
            if (read is { Kind: OperationKind.Read, Outcome: OperationOutcome.Done, End: { } end }
                && read.Partition == partition
                && end < After.Length)
            {
                After[end] = After[end].Max(Bound.After(read));
            }
        }
    }

    /// <summary>The lower bounds by offset. Each also applies to all higher offsets.</summary>
    public Bound[] After { get; }

    /// <summary>The upper bounds by offset. Each also applies to all lower offsets.</summary>
    public Bound[] Before { get; }

    /// <summary>Checks that no lower bound at or below an offset is later than that offset's upper bound.</summary>
    public IEnumerable<Contradiction> Check(EntryPlaces places, int partition)
    {
        IReadOnlyList<PlacedEntry?> log = places.Log(partition);
        Bound latest = Bound.Earliest;
        int from = 0;
        for (int offset = 0; offset < log.Count; offset++)
        {
            Bound before = latest;
            latest = latest.Max(After[offset]);
            from = latest == before ? from : offset;
            if (latest.Time > Before[offset].Time)
            {
                yield return Tell(log, partition, (from, latest.By!), (offset, Before[offset].By!));
            }
        }
    }

    private static Bound BeforeOf(PlacedEntry entry)
    {
        Bound seen = entry.Seen is { } read ? Bound.Before(read) : Bound.Latest;
        return entry.Append.Outcome == OperationOutcome.Done ? Bound.Before(entry.Append).Min(seen) : seen;
    }

    private static Contradiction Tell(
        IReadOnlyList<PlacedEntry?> log, int partition, (int Offset, Operation By) late, (int Offset, Operation By) early)
    {
        string known = early.By.Kind == OperationKind.Append ? "was acknowledged" : "had been read";
        string entry = HistoryWords.Value(log[early.Offset]!.Value);
        if (late.By.Kind == OperationKind.Read)
        {
            return HistoryWords.Tell(
                Breach.StaleEnd,
                $"partition {partition} was reported to end at offset {late.By.End}, "
                    + $"by a read that began after {entry} {known} at offset {early.Offset}",
                late.By,
                early.By,
                log[early.Offset]!.Append);
        }

        return late.Offset == early.Offset
            ? HistoryWords.Tell(
                Breach.TooEarly,
                $"{entry} at offset {early.Offset} of partition {partition} {known} before its append began",
                late.By,
                early.By)
            : HistoryWords.Tell(
                Breach.OutOfOrder,
                $"{HistoryWords.Value(log[late.Offset]!.Value)} is at offset {late.Offset} of partition {partition}, "
                    + $"below {entry} at offset {early.Offset}, which {known} before it was sent",
                late.By,
                early.By,
                log[early.Offset]!.Append);
    }
}
