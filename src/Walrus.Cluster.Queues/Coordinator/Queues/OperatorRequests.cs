using System.Collections.Immutable;
using Walrus.Storage;

namespace Walrus.Cluster.Queues;

/// <summary>Executes the requests of operators, which name offsets instead of receipts. The caller must hold the queue's lock.</summary>
internal sealed class OperatorRequests(QueueContext queue, QueueLedger ledger)
{
    private readonly QueueDeliveries _deliveries = ledger.Deliveries;

    public void Describe(PendingQueueRequest turn)
    {
        ledger.Advance();
        QueueRpcResponse response = QueueRpcResponse.Empty;
        if (_deliveries.IsCreated)
        {
            response = QueueRpcResponse.Done with { Places = [.. _deliveries.Known.Select(DescribePartition)] };
        }

        ledger.Respond(turn, response);
    }

    /// <summary>Sets a partition's position together with its failed records.</summary>
    public void Restore(PendingQueueRequest turn)
    {
        QueueRpcRequest request = turn.Question;
        ledger.Configure();
        ledger.Seek(request.Partition, request.Position, turn: null);
        foreach (FailedDelivery failure in request.Failures)
        {
            _deliveries.Of(request.Partition).Record(failure);
        }

        ledger.StoreFailures();
        ledger.Respond(turn, QueueRpcResponse.Done);
    }

    /// <summary>Lists, finishes, retries or gives up records.</summary>
    public void Operate(PendingQueueRequest turn)
    {
        QueueRpcRequest request = turn.Question;
        if (queue.FindPartition(request.Partition) is null)
        {
            turn.Complete(QueueRpcResponse.Unmoved($"partition {request.Partition} is not in the group coordinator's metadata"));
            return;
        }

        if (request.Verb == QueueVerb.Finish)
        {
            Finish(turn);
            return;
        }

        ledger.Advance();
        QueueRpcResponse response = _deliveries.IsCreated ? Execute(request) : QueueRpcResponse.Empty;
        ledger.StoreFailures();
        ledger.Respond(turn, response);
    }

    private QueueRpcResponse Execute(QueueRpcRequest request) => request.Verb switch
    {
        QueueVerb.ListFinished => ListFinished(request.Partition),
        QueueVerb.ListRetries => QueueRpcResponse.Done with { Retries = ListRetries() },
        QueueVerb.RetryNow => RetryNow(request),
        QueueVerb.GiveUp => GiveUp(request),
        _ => QueueRpcResponse.Empty,
    };

    /// <summary>Returns the group's position, advanced past records that retention has deleted.</summary>
    private GroupPartitionProgress DescribePartition(PartitionNumber partition)
    {
        Deliveries part = _deliveries.Of(partition);
        part.TrimTo(queue.FindPartition(partition)?.Start ?? Offset.Zero);
        return new GroupPartitionProgress(partition, part.Acked.Position, part.Acked.CountAbove, part.InFlight)
        {
            Retrying = part.Returned - part.Failed.Dead.Count,
            Archiving = part.Failed.Dead.Count,
            Waiting = DescribeWaiting(part),
        };
    }

    /// <summary>Returns null unless records wait for their key.</summary>
    private WaitingRecords? DescribeWaiting(Deliveries part)
    {
        if (part.Order is not { Waiting: > 0 } order)
        {
            return null;
        }

        int partitions = queue.FindTopic()?.Partitions.Length ?? 1;
        bool isAtLimit = _deliveries.ScanCapacity(part, partitions) <= 0;
        IEnumerable<BlockedKey> keys = order.Blocking
            .OrderByDescending(static key => key.Waiting)
            .ThenBy(static key => key.At)
            .Take(WaitingRecords.KeysMax)
            .Select(key => new BlockedKey(key.At, part.Locks.Find(key.At)?.Count ?? part.Failed.Find(key.At)?.Count ?? 0, key.Waiting));
        return new WaitingRecords(order.Waiting, isAtLimit, [.. keys]);
    }

    private void Finish(PendingQueueRequest turn)
    {
        _ = ledger.RewindIfTruncated(turn.Question.Partition);
        if (FindFinishProblem(turn.Question) is { } problem)
        {
            turn.Complete(QueueRpcResponse.Rejected(problem));
            return;
        }

        ledger.CreateIfMissing();
        ledger.AcknowledgeRanges(turn);
    }

    /// <summary>A request that only merges ranges is always allowed, so that an operator can get below the limits again.</summary>
    private string? FindFinishProblem(QueueRpcRequest request)
    {
        if (!_deliveries.IsCreated && queue.Owner.NoRoomFor(queue.Key) is { } tooMany)
        {
            return tooMany;
        }

        if (_deliveries.Of(request.Partition).Failed.Dead.Count + request.Failures.Length > QueueLimits.InFlightMax)
        {
            return $"{QueueLimits.InFlightMax} letters of partition {request.Partition} are already being retried; wait for them";
        }

        AckedOffsets before = _deliveries.Of(request.Partition).Acked;
        AckedOffsets after = before.Copy();
        foreach (OffsetRange range in request.Ranges)
        {
            after.Add(range);
        }

        long added = after.Above.Count - before.Above.Count;
        bool fits = after.Above.Count <= LetterGroups.RangesMax
            && (after.Above.Count <= QueueLimits.InFlightMax || queue.Node.MayAddGroup(added * LetterGroups.RangeBytes));
        if (added <= 0 || fits)
        {
            return null;
        }

        return $"partition {request.Partition} would have {after.Above.Count} separate runs of closed dead letters, which exceeds the "
            + "limit; retry or discard the oldest open letters first";
    }

    private QueueRpcResponse ListFinished(PartitionNumber partition)
    {
        _ = ledger.RewindIfTruncated(partition);
        AckedOffsets acked = _deliveries.Of(partition).Acked;
        OffsetRange[] prefix = acked.Position > Offset.Zero ? [new OffsetRange(Offset.Zero, acked.Position)] : [];
        return QueueRpcResponse.Done with { Finished = [.. prefix, .. acked.Above] };
    }

    private ImmutableArray<RetryingRecord> ListRetries()
    {
        TimeSpan now = queue.Now;
        IEnumerable<RetryingRecord> all =
            from part in _deliveries.Partitions
            from item in part.Value.Failed.All
            where item.Failure is { Kind: FailureKind.Retry, Count: > 0 }
            let dueIn = item.Due > now ? item.Due - now : TimeSpan.Zero
            let waiting = part.Value.Order?.WaitingFor(item.Failure.Offset) ?? 0
            orderby waiting descending, part.Key, item.Failure.Offset
            select new RetryingRecord(part.Key, item.Failure.Offset, item.Failure.Count, dueIn, waiting, item.Failure.Reason);
        return [.. all.Take(RetryingRecord.ListedMax)];
    }

    private QueueRpcResponse RetryNow(QueueRpcRequest request)
    {
        bool wasInBackoff = _deliveries.Of(request.Partition).TryEndBackoff(request.Position);
        return wasInBackoff ? QueueRpcResponse.Done : QueueRpcResponse.Empty;
    }

    private QueueRpcResponse GiveUp(QueueRpcRequest request)
    {
        Deliveries part = ledger.Renew(request.Partition);
        if (!part.IsTracked(request.Position) || part.IsDead(request.Position))
        {
            return QueueRpcResponse.Empty;
        }

        part.Reject(request.Position, part.Failed.Find(request.Position)?.Reason ?? request.Reason);
        return QueueRpcResponse.Done;
    }
}
