using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster.Replication.Producers;

/// <summary>A producer's state in one partition, as DescribeProducers reports it.</summary>
/// <param name="Id">The producer ID.</param>
/// <param name="Epoch">The producer epoch.</param>
/// <param name="LastSequence">The last record's sequence number, or null if the epoch has no record.</param>
/// <param name="Idle">The time since the last append.</param>
/// <param name="OpenFrom">The first offset of the open transaction, or null.</param>
internal readonly record struct ProducerSummary(ProducerId Id, ProducerEpoch Epoch, int? LastSequence, TimeSpan Idle, Offset? OpenFrom);

/// <content>Transactions (docs/internals/decisions/0033-transactions.md).</content>
internal sealed partial class ProducerTable
{
    /// <summary>
    /// The transaction number in a marker that aborts an abandoned transaction, which is open in the partition but unknown to its
    /// coordinator.
    /// </summary>
    public const long AbandonedNumber = 0;

    private const int OpenTransactionsMax = 10_000;

    /// <summary>
    /// The producers that may hold back the last stable offset: at least all whose transaction is open or has an uncommitted marker.
    /// </summary>
    private readonly HashSet<ProducerRecord> _unstable = [];

    /// <summary>
    /// True for a table that covers only one segment. Such a table must not evict an idle producer that has a transaction marker, because
    /// the marker may end a transaction that began in an earlier segment.
    /// </summary>
    public bool IsPartial { get; init; }

    /// <summary>
    /// Checks that a transactional batch belongs to an ongoing transaction. Returns the reason to reject or delay the batch, or null if
    /// <see cref="Decide"/> should check its epoch and sequence next. <paramref name="number"/> is the transaction number that the
    /// coordinator has confirmed, or 0 if it has confirmed none.
    /// </summary>
    public SequenceVerdict? CheckTransaction(in ProducerStamp stamp, int count, long number, DuplicateRule rule = DuplicateRule.StoredRange)
    {
        ProducerRecord? record = Find(stamp.Id);
        bool isOpen = record?.Transactions?.OpenFrom is not null;
        bool isSameEpoch = stamp.Epoch == record?.Epoch;
        if (stamp.Epoch < record?.Epoch || (isSameEpoch && (isOpen || record!.Find(stamp.First, count, rule) is not null)))
        {
            return null;
        }

        // If a transaction is still open at this point, it belongs to an older producer epoch and its marker was lost. The batch must wait,
        // because joining that transaction could commit aborted records.
        return number == 0 ? SequenceVerdict.Unverified
            : number <= record?.Transactions?.EndedNumber ? SequenceVerdict.TransactionEnded
            : isOpen || CountsTooManyOpen() ? SequenceVerdict.UnderWay
            : null;

        bool CountsTooManyOpen() => _unstable.Count >= OpenTransactionsMax
            && _unstable.Count(static other => other.Transactions!.OpenFrom is not null) >= OpenTransactionsMax;
    }

    /// <summary>
    /// Records that the producer has started transaction <paramref name="number"/>, so that a delayed marker of an earlier transaction
    /// cannot end it.
    /// </summary>
    public void Verified(ProducerId producer, long number)
    {
        ProducerTransactions transactions = _producers[producer].Transactions ??= new();
        transactions.EndedElsewhere = Math.Max(transactions.EndedElsewhere, number - 1);
    }

    /// <summary>
    /// Decides whether to append a transaction marker. For a duplicate, the result holds the offset that must be committed before the
    /// marker is acknowledged.
    /// </summary>
    public SequenceDecision DecideMarker(in TransactionMarker marker, TimeSpan now)
    {
        ProducerRecord? record = Find(marker.Producer);
        bool isDue = marker.Number == AbandonedNumber
            ? record is { Transactions.OpenFrom: not null, IsUnderWay: false }
                && now - record.Seen >= ProducerLimits.TransactionAbandonedAfter
            : marker.Number > (record?.Transactions?.EndedNumber ?? 0);
        return isDue
            ? new SequenceDecision(SequenceVerdict.Append)
            : new SequenceDecision(SequenceVerdict.Duplicate) { Offset = record?.Transactions?.LastMarker ?? Offset.Zero };
    }

    /// <summary>Returns the last stable offset. <paramref name="highWatermark"/> must have been read before the call.</summary>
    public Offset FindStableEnd(Offset highWatermark)
    {
        Offset stable = highWatermark;
        if (_unstable.Count > 0)
        {
            _ = _unstable.RemoveWhere(record =>
            {
                Offset? first = record.Transactions!.FindUnstable(highWatermark);
                stable = Offset.Min(stable, first ?? stable);
                return first is null;
            });
        }

        return stable;
    }

    /// <summary>Describes all producers, or only those with an open transaction.</summary>
    public ProducerSummary[] Describe(bool onlyOpen, TimeSpan now) =>
    [
        .. (onlyOpen
                ? from record in _unstable
                  where record.Transactions!.OpenFrom is not null
                  select SummaryOf(record.Place!.Value, record, now)
                : from pair in All select SummaryOf(pair.Key, pair.Value, now))
            .OrderBy(static producer => producer.Id),
    ];

    private static ProducerSummary SummaryOf(ProducerId id, ProducerRecord record, TimeSpan now) => new(
        id,
        record.Epoch,
        record.Runs is [.., var last] ? (last.First + (last.Count - 1)).Value : null,
        now - record.Seen,
        record.Transactions?.OpenFrom);

    private void StoredMarker(in TransactionMarker marker, Offset offset, TimeSpan now)
    {
        ProducerRecord record = Touch(marker.Producer, marker.Epoch, now);
        if (marker.Epoch > record.Epoch)
        {
            record.Begin(marker.Epoch);
        }

        (record.Transactions ??= new()).AddMarker(offset, marker.Number);
    }

    private void TrackIfOpen(ProducerRecord record)
    {
        if (record.Transactions?.OpenFrom is not null)
        {
            _ = _unstable.Add(record);
        }
    }
}
