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
    public static void Check(QueueOracle oracle, IReadOnlyDictionary<QueueRecord, Entry> log, Func<QueueRecord, bool> hasLetter)
    {
        foreach ((QueueRecord earlier, QueueRecord later) in ByKey(log).SelectMany(static same => same.Zip(same.Skip(1))))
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
