using System.Collections.Immutable;
using Walrus.Storage;

namespace Walrus.Cluster.Queues;

/// <summary>
/// Executes the requests of consumers, which name deliveries by their receipts. A stale or forged receipt changes nothing, and the
/// response lists it as late. The caller must hold the queue's lock, except for <see cref="FindMissingAsync"/>.
/// </summary>
internal sealed class ReceiptRequests(QueueContext queue, QueueLedger ledger, WaitingPolls polls, QueueEntries entries)
{
    /// <summary>How many records of a partition may await their dead letters with a stack trace.</summary>
    private const int PendingErrorsMax = 1_000;

    private readonly QueueDeliveries _deliveries = ledger.Deliveries;

    /// <summary>
    /// Finds the acknowledgements in <paramref name="receipts"/> that name offsets beyond the log end, and adds them to
    /// <paramref name="missing"/>. This keeps a forged receipt from acknowledging future records. Only offsets that this coordinator did
    /// not deliver are looked up. Returns an error message if a read fails, and otherwise null.
    /// </summary>
    public async Task<string?> FindMissingAsync(ImmutableArray<DeliveryReceipt> receipts, HashSet<(PartitionNumber, Offset)> missing)
    {
        List<(PartitionNumber Partition, Offset At)> unseen = [];
        lock (queue.Gate)
        {
            foreach (DeliveryReceipt receipt in receipts)
            {
                if (!_deliveries.HasPassed(receipt.Partition, receipt.Offset) && Judge(receipt) == ReceiptVerdict.Good)
                {
                    unseen.Add((receipt.Partition, receipt.Offset));
                }
            }
        }

        foreach (IGrouping<PartitionNumber, (PartitionNumber Partition, Offset At)> part in unseen.GroupBy(item => item.Partition))
        {
            foreach ((PartitionNumber partition, Offset at) in part.OrderByDescending(item => item.At))
            {
                PartitionRead read = await entries.LookAsync(partition, at, queue.Owner.Over);
                if (read.Status is PartitionReadStatus.Entries or PartitionReadStatus.OutOfRange)
                {
                    break; // All lower offsets exist too.
                }

                if (read.Status == PartitionReadStatus.Unavailable)
                {
                    return read.Reason ?? $"partition {partition} could not be read at offset {at}";
                }

                missing.Add((partition, at));
            }
        }

        return null;
    }

    public void Acknowledge(PendingQueueRequest turn, HashSet<(PartitionNumber, Offset)> missing)
    {
        AckedRuns good = new();
        ImmutableArray<int>.Builder late = ImmutableArray.CreateBuilder<int>();
        for (int i = 0; i < turn.Question.Receipts.Length; i++)
        {
            DeliveryReceipt receipt = turn.Question.Receipts[i];
            ReceiptVerdict verdict = Judge(receipt, missing);
            if (verdict == ReceiptVerdict.Late || _deliveries.Of(receipt.Partition).IsGivenUp(receipt.Offset))
            {
                late.Add(i);
            }
            else if (verdict == ReceiptVerdict.Good)
            {
                good.Add(receipt.Partition, receipt.Offset);
            }
        }

        QueueRpcResponse response = QueueRpcResponse.Done with { Late = late.ToImmutable() };
        if (good.IsEmpty)
        {
            ledger.Respond(turn, response);
        }
        else
        {
            ledger.Acknowledge(queue.Metadata, good, turn, response);
        }
    }

    public void Reject(PendingQueueRequest turn, HashSet<(PartitionNumber, Offset)> missing)
    {
        int tracked = _deliveries.Tracked;
        int room = Math.Min(QueueLimits.InFlightMax - tracked, queue.Node.Groups.RoomFor(tracked));
        ImmutableArray<int>.Builder late = ImmutableArray.CreateBuilder<int>();
        foreach ((int index, DeliveryReceipt receipt) in turn.Question.Receipts.Index())
        {
            ReceiptVerdict verdict = Judge(receipt, missing);
            bool isAccepted = verdict == ReceiptVerdict.Good;
            if (isAccepted && !_deliveries.Of(receipt.Partition).IsTracked(receipt.Offset))
            {
                // A receipt of an earlier coordinator adds a record to this one.
                isAccepted = room > 0;
                room--;
            }

            if (isAccepted)
            {
                // The record may be in a newer segment than the stored one. Noting that afterwards would look like a log truncation.
                Deliveries part = ledger.Renew(receipt.Partition);
                part.Reject(receipt.Offset, turn.Question.Reason, ErrorOf(turn.Question, part));
            }
            else if (verdict != ReceiptVerdict.Done)
            {
                late.Add(index);
            }
        }

        ledger.StoreFailures();
        ledger.Respond(turn, QueueRpcResponse.Done with { Late = late.ToImmutable() });
    }

    /// <summary>Ends or extends locks.</summary>
    public void ChangeLocks(PendingQueueRequest turn)
    {
        QueueRpcRequest request = turn.Question;
        TimeSpan now = queue.Now;
        ledger.Advance();

        // A share consumer that is closing would fail the records that its polls on other brokers acquire.
        polls.DismissMember(request.Member);
        ImmutableArray<int>.Builder late = ImmutableArray.CreateBuilder<int>();
        for (int i = 0; i < request.Receipts.Length; i++)
        {
            if (ChangeLock(request, request.Receipts[i], now) != ReceiptVerdict.Good)
            {
                late.Add(i);
            }
        }

        ledger.StoreFailures();
        ledger.Respond(turn, QueueRpcResponse.Done with { Late = late.ToImmutable() });
    }

    private ReceiptVerdict ChangeLock(QueueRpcRequest request, DeliveryReceipt receipt, TimeSpan now)
    {
        // A later coordinator holds this lock. This node would write nothing, and so not notice that it has been replaced.
        if (receipt.Stamp.Segment.Value > queue.Owner.Segment.Value)
        {
            return ReceiptVerdict.Late;
        }

        ReceiptVerdict verdict = Judge(receipt);
        if (verdict != ReceiptVerdict.Good)
        {
            return verdict;
        }

        Deliveries part = _deliveries.Of(receipt.Partition);
        return request switch
        {
            { Verb: QueueVerb.Extend } => part.Extend(receipt.Offset, receipt.Stamp, now + request.Visibility, request.RunsAlone),
            { Verb: QueueVerb.Defer } => part.Defer(receipt.Offset, receipt.Stamp, now),
            { IsUnused: true } => part.ReleaseUnused(receipt.Offset, receipt.Stamp, now),
            { Member: not 0 } => part.Abandon(receipt.Offset, receipt.Stamp, now),
            _ => part.Release(receipt.Offset, receipt.Stamp, now, request.Delay, FindReason(), ErrorOf(request, part)),
        };

        // The last errors are a convenience, and a node with many failed records has no memory for them. A letter needs its reason.
        string? FindReason() =>
            queue.Node.Groups.HasMemoryForReasons || part.Locks.Find(receipt.Offset) is { IsLastAttempt: true } ? request.Reason : null;
    }

    private string? ErrorOf(QueueRpcRequest request, Deliveries part) =>
        queue.Node.Groups.HasMemoryForReasons && part.Failed.Dead.Count < PendingErrorsMax ? request.Error : null;

    private ReceiptVerdict Judge(in DeliveryReceipt receipt, HashSet<(PartitionNumber, Offset)> missing) =>
        missing.Contains((receipt.Partition, receipt.Offset)) ? ReceiptVerdict.Late : Judge(receipt);

    /// <summary>Checks whether a delivery receipt is still valid. It counts as stale if the group or partition does not exist.</summary>
    private ReceiptVerdict Judge(in DeliveryReceipt receipt)
    {
        if (!_deliveries.IsCreated || queue.FindPartition(receipt.Partition) is null)
        {
            return ReceiptVerdict.Late;
        }

        Deliveries part = _deliveries.Of(receipt.Partition);
        ReceiptVerdict verdict = part.Judge(receipt.Offset, receipt.Stamp);
        bool isOneTooMany = receipt.Offset >= part.Next && part.Acked.Above.Count >= QueueLimits.InFlightMax;
        return verdict == ReceiptVerdict.Good && isOneTooMany ? ReceiptVerdict.Late : verdict;
    }
}
