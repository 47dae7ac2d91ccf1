using System.Collections.Immutable;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <content>The requests of operators, which name offsets instead of receipts. The caller must hold the lock.</content>
internal sealed partial class ActiveQueue
{
    private void Operate(PendingQueueRequest turn)
    {
        QueueRpcRequest request = turn.Question;
        if (_owner.Context.View.State.FindPartition(new PartitionId(_key.Topic, request.Partition)) is null)
        {
            turn.Complete(QueueRpcResponse.Unmoved($"partition {request.Partition} is not in the group coordinator's metadata"));
            return;
        }

        if (request.Verb == QueueVerb.Finish)
        {
            Finish(turn);
            return;
        }

        Advance();
        QueueRpcResponse response = request.Verb switch
        {
            _ when !_deliveries.IsCreated => QueueRpcResponse.Empty,
            QueueVerb.ListFinished => ListFinished(request.Partition),
            QueueVerb.ListRetries => QueueRpcResponse.Done with { Retries = ListRetries() },
            QueueVerb.RetryNow when _deliveries.Of(request.Partition).TryEndBackoff(request.Position) => QueueRpcResponse.Done,
            QueueVerb.GiveUp when TryGiveUp(request) => QueueRpcResponse.Done,
            _ => QueueRpcResponse.Empty,
        };
        StoreFailures();
        _moves.Answer(turn, response);
    }

    private void Finish(PendingQueueRequest turn)
    {
        QueueRpcRequest request = turn.Question;
        _ = RewindIfTruncated(request.Partition);
        if (FindFinishProblem(request) is { } problem)
        {
            turn.Complete(QueueRpcResponse.Rejected(problem));
            return;
        }

        CreateIfMissing();
        Deliveries part = Renew(_owner.Context.View.State, request.Partition, out _);
        AckedPart finished = AckedPart.Of(request.Partition, part.Acked.Position, request.Ranges, part.Newest);
        _deliveries.Acknowledge(finished);
        _moves.Write(new QueueAcknowledged(_owner.Segment, _key, [finished.WidenedTo(part.Acked)]), turn, QueueRpcResponse.Done);
    }

    /// <summary>A request that only merges ranges is always allowed, so that an operator can get below the limits again.</summary>
    private string? FindFinishProblem(QueueRpcRequest request)
    {
        if (!_deliveries.IsCreated && _owner.NoRoomFor(_key) is { } tooMany)
        {
            return tooMany;
        }

        AckedOffsets before = _deliveries.Of(request.Partition).Acked;
        AckedOffsets after = before.Copy();
        foreach (OffsetRange range in request.Ranges)
        {
            after.Add(range);
        }

        long added = after.Above.Count - before.Above.Count;
        bool fits = after.Above.Count <= LetterGroups.RangesMax
            && (after.Above.Count <= Limits.GroupInFlightMax || _owner.Context.MayAddGroup(added * LetterGroups.RangeBytes));
        return added <= 0 || fits
            ? null
            : $"partition {request.Partition} would have {after.Above.Count} separate runs of closed dead letters, which exceeds the "
                + "limit; retry or discard the oldest open letters first";
    }

    private QueueRpcResponse ListFinished(PartitionNumber partition)
    {
        _ = RewindIfTruncated(partition);
        AckedOffsets acked = _deliveries.Of(partition).Acked;
        OffsetRange[] prefix = acked.Position > Offset.Zero ? [new OffsetRange(Offset.Zero, acked.Position)] : [];
        return QueueRpcResponse.Done with { Finished = [.. prefix, .. acked.Above] };
    }

    private ImmutableArray<RetryingRecord> ListRetries()
    {
        TimeSpan now = Now;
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

    private bool TryGiveUp(QueueRpcRequest request)
    {
        Deliveries part = Renew(_owner.Context.View.State, request.Partition, out _);
        if (!part.IsTracked(request.Position) || part.IsDead(request.Position))
        {
            return false;
        }

        part.Reject(request.Position, part.Failed.Find(request.Position)?.Reason ?? request.Reason);
        return true;
    }
}
