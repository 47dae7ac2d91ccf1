using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;

namespace Walrus.Simulation.Cluster;

internal readonly record struct QueueRecord(PartitionId Partition, long Offset);

/// <summary>Checks the invariants of docs/internals/decisions/0048-work-queues.md from what consumers send and receive.</summary>
internal sealed class QueueOracle(ClusterWorld world)
{
    public const int DeliveryLimit = 3;
    public const int LockMs = 700;
    public const string OneHolder = nameof(OneHolder);
    public const string FinishedStaysFinished = nameof(FinishedStaysFinished);
    public const string CountsNeverDecrease = nameof(CountsNeverDecrease);
    public const string AcceptedOrArchived = nameof(AcceptedOrArchived);
    public const string OnlyCommittedDelivered = nameof(OnlyCommittedDelivered);
    public const string AcceptIsFinal = nameof(AcceptIsFinal);
    public const string OneLetterPerRecord = nameof(OneLetterPerRecord);
    public const string SessionOutlivesRequests = nameof(SessionOutlivesRequests);
    public const string RolloverKeepsLocks = nameof(RolloverKeepsLocks);

    private readonly Dictionary<QueueRecord, History> _records = [];

    /// <summary>Locks are kept in memory, so they are checked only while no fault can make a coordinator reload its state.</summary>
    public bool IsCalm { get; set; }

    public IEnumerable<QueueRecord> Delivered => _records.Keys;

    /// <summary>Call before a request that acquires records.</summary>
    public Moment Now =>
        new(world.Clock.GetElapsedTime(0), world.Oracle.Metadata.Newest.FindTopic(CursorTopic.Name)!.Partitions[0].Last, IsCalm);

    public static void Demand(bool holds, string rule, string otherwise)
    {
        if (!holds)
        {
            throw new ClusterViolationException(rule, otherwise);
        }
    }

    public History HistoryOf(QueueRecord record) => _records.GetValueOrDefault(record) ?? new History();

    public bool MayBeAccepted(QueueRecord record) => HistoryOf(record).AcceptSentAt is not null;

    public bool IsAccepted(QueueRecord record) => _records.GetValueOrDefault(record) is { IsAccepted: true };

    public void Deliver(QueueRecord record, int count, Moment asked)
    {
        (History history, Moment now) = (_records[record] = HistoryOf(record), Now);
        Demand(!(history.FinishedAt < asked.Time), FinishedStaysFinished, $"{record} returned after a confirmed accept or reject.");
        Demand(
            count <= DeliveryLimit && !history.Deliveries.Exists(seen => seen.At < asked.Time && seen.Count > count),
            CountsNeverDecrease,
            $"{record} has delivery count {count} after {string.Join(' ', history.Deliveries.Select(seen => (seen.At, seen.Count)))}.");
        if (history.LockedSince is { IsCalm: true } since && (now.Time - since.Time).TotalMilliseconds < LockMs * 0.9
            && (since.Coordinator.Leader, since.Coordinator.Replicas) == (now.Coordinator.Leader, now.Coordinator.Replicas))
        {
            bool hasRolled = since.Coordinator.Number != now.Coordinator.Number;
            Demand(holds: false, hasRolled ? RolloverKeepsLocks : OneHolder, $"{record} is still locked by another consumer.");
        }

        history.Deliveries.Add((now.Time, count, asked));
        history.LockedSince = asked;
    }

    public void Sending(QueueRecord record, QueueVerb verb)
    {
        _records[record].AcceptSentAt ??= verb == QueueVerb.Acknowledge ? Now.Time : null;
        _records[record].LockedSince = verb == QueueVerb.Release ? null : _records[record].LockedSince;
    }

    /// <summary>Allows a redelivery, unless another consumer has locked the record since <paramref name="asked"/>.</summary>
    public void Abandon(QueueRecord record, Moment asked) =>
        _records[record].LockedSince = ReferenceEquals(_records[record].LockedSince, asked) ? null : _records[record].LockedSince;

    public void Confirmed(QueueRecord record, QueueVerb verb)
    {
        _records[record].FinishedAt ??= verb is QueueVerb.Acknowledge or QueueVerb.Reject ? Now.Time : null;
        _records[record].IsAccepted |= verb == QueueVerb.Acknowledge;
    }

    internal sealed record Moment(TimeSpan Time, SegmentMetadata Coordinator, bool IsCalm);

    internal sealed class History
    {
        public List<(TimeSpan At, int Count, Moment Asked)> Deliveries { get; } = [];

        public Moment? LockedSince { get; set; }

        public TimeSpan? FinishedAt { get; set; }

        public TimeSpan? AcceptSentAt { get; set; }

        public bool IsAccepted { get; set; }
    }
}
