using Walrus.Storage;

namespace Walrus.Simulation.Cluster;

/// <summary>Checks the invariants of docs/internals/decisions/0055-key-order.md. It takes the keys from the log.</summary>
internal static class KeyOrderOracle
{
    public const string PredecessorsFinishFirst = nameof(PredecessorsFinishFirst);
    public const string OneLockPerKey = nameof(OneLockPerKey);
    public const string WaitingUsesNoAttempt = nameof(WaitingUsesNoAttempt);
    public const string OnlyItsKeyWaits = nameof(OnlyItsKeyWaits);

    /// <summary>Returns the records of each key and partition, in offset order.</summary>
    public static IEnumerable<QueueRecord[]> ByKey(IReadOnlyDictionary<QueueRecord, Entry> log) => log
        .Where(static one => one.Value.Key is not null)
        .GroupBy(static one => (one.Key.Partition, Convert.ToHexString(one.Value.Key!.Value.Span)), static one => one.Key)
        .Select(static same => same.OrderBy(static record => record.Offset).ToArray());

    /// <summary>Checks the deliveries of a drained topic.</summary>
    public static void Check(QueueOracle oracle, IReadOnlyDictionary<QueueRecord, Entry> log, Func<QueueRecord, bool> hasLetter) =>
        Check(oracle, ByKey(log), hasLetter);

    /// <summary>Checks the records whose values are <paramref name="acknowledged"/>. One producer has written those in turn.</summary>
    public static void CheckAcrossPartitions(
        QueueOracle oracle, IReadOnlyDictionary<QueueRecord, Entry> log, List<byte> acknowledged, Func<QueueRecord, bool> hasLetter)
    {
        IEnumerable<QueueRecord[]> keys = log
            .Where(one => one.Value is { Key: not null, Headers: [] } && acknowledged.Contains(one.Value.Value.Span[0]))
            .GroupBy(static one => one.Value.Key!.Value.Span[0])
            .Select(static same => same.OrderBy(static one => one.Value.Value.Span[0]).Select(static one => one.Key).ToArray());
        Check(oracle, keys, hasLetter);
    }

    private static void Check(QueueOracle oracle, IEnumerable<QueueRecord[]> keys, Func<QueueRecord, bool> hasLetter)
    {
        foreach ((QueueRecord earlier, QueueRecord later) in keys.SelectMany(static same => same.Zip(same.Skip(1))))
        {
            if (oracle.HistoryOf(later).Deliveries is not [var first, ..])
            {
                continue;
            }

            QueueOracle.History before = oracle.HistoryOf(earlier);
            QueueOracle.Demand(
                !before.Deliveries.Exists(one => ReferenceEquals(one.Asked, first.Asked)),
                OneLockPerKey,
                $"One response has {earlier} and {later}.");
            QueueOracle.Demand(
                (before.AcceptSentAt <= first.At || hasLetter(earlier)) && !before.Deliveries.Exists(one => one.Asked.Time > first.At),
                PredecessorsFinishFirst,
                $"{later} was delivered at {first.At}, before {earlier} was finished.");
        }
    }
}
