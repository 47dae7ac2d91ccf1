namespace Walrus.Testing.Histories;

/// <summary>
/// The second step of the check: every acknowledged append has an offset, and the known offsets have no gaps. An append without an offset
/// is lost if a later read reached the end of each partition that could have it. Without such reads, the history is reported as incomplete,
/// and does not pass.
/// </summary>
internal static class Completeness
{
    public static IEnumerable<Contradiction> Check(History history, EntryPlaces places)
    {
        Operation?[] ends = [.. Enumerable.Range(0, history.Partitions).Select(partition => LastEnd(history, partition))];
        for (int partition = 0; partition < history.Partitions; partition++)
        {
            IReadOnlyList<PlacedEntry?> log = places.Log(partition);
            for (int offset = 0; offset < log.Count; offset++)
            {
                if (log[offset] is null)
                {
                    yield return HistoryWords.Tell(
                        Breach.Unread, $"no client read offset {offset} of partition {partition}, but a later record exists");
                    yield break;
                }
            }
        }

        foreach (Operation append in places.Appends)
        {
            if (append.Outcome == OperationOutcome.Done && places.Find(append.Values[0]) is null)
            {
                Operation?[] candidates = append.Partition is { } partition ? [ends[partition]] : ends;
                yield return Array.TrueForAll(candidates, end => end?.Started > append.Ended)
                    ? HistoryWords.Tell(
                        Breach.Lost,
                        $"{HistoryWords.Value(append.Values[0])} was acknowledged but is missing from a later read of the whole log",
                        [append, .. candidates.OfType<Operation>()])
                    : HistoryWords.Tell(
                        Breach.Unread,
                        $"{HistoryWords.Value(append.Values[0])} was acknowledged, but no later read reached the end of the log",
                        append);
            }
        }
    }

    /// <summary>Returns the last read to start among those that reached the log end.</summary>
    private static Operation? LastEnd(History history, int partition) => history.Operations
        .Where(operation =>
            operation is { Kind: OperationKind.Read, Outcome: OperationOutcome.Done, SaidEnd: true } && operation.Partition == partition)
        .MaxBy(operation => operation.Started);
}
