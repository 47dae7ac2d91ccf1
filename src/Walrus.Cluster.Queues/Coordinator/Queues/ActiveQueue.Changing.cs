using System.Collections.Immutable;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <content>Acknowledge, release, extend, create, seek, describe and delete.</content>
internal sealed partial class ActiveQueue
{
    private async Task ChangeAsync(PendingQueueRequest turn)
    {
        try
        {
            QueueRpcRequest request = turn.Question;
            HashSet<(PartitionNumber, Offset)> missing = [];
            string? problem = request.Verb switch
            {
                QueueVerb.Acknowledge or QueueVerb.Reject => await FindMissingAsync(request.Receipts, missing),
                _ when (request.Verb is QueueVerb.Create or QueueVerb.Finish or QueueVerb.GiveUp || !request.Failures.IsEmpty)
                    && !await _owner.Context.CatchUp() =>
                    "the group's coordinator cannot reach the metadata leader; retry",
                QueueVerb.Place when await IsUnknownAsync(request.Partition, request.Position) =>
                    $"the group's coordinator cannot confirm yet that partition {request.Partition} contains offset {request.Position}; "
                        + $"retry",
                _ => null,
            };
            if (problem is not null)
            {
                turn.Complete(QueueRpcResponse.Unmoved(problem));
                return;
            }

            lock (_gate)
            {
                if (MayBegin(turn))
                {
                    Change(turn, missing);
                }
            }
        }
        catch (OperationCanceledException) when (_owner.IsOver)
        {
            turn.Complete(QueueRpcResponse.Changing);
        }
        catch (Exception e)
        {
            _owner.Context.Log.GroupDied(_key, e);
            _owner.Break("an internal error");
            turn.Complete(QueueRpcResponse.Unknown($"the group's coordinator failed: {e.Message}"));
        }
    }

    private void Acknowledge(PendingQueueRequest turn, HashSet<(PartitionNumber, Offset)> missing)
    {
        AckedRuns good = new();
        ImmutableArray<int>.Builder late = ImmutableArray.CreateBuilder<int>();
        for (int i = 0; i < turn.Question.Receipts.Length; i++)
        {
            DeliveryReceipt receipt = turn.Question.Receipts[i];
            ReceiptVerdict verdict = missing.Contains((receipt.Partition, receipt.Offset)) ? ReceiptVerdict.Late : Judge(receipt);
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
            _moves.Answer(turn, response);
        }
        else
        {
            Acknowledge(_owner.Context.View.State, good, turn, response);
        }
    }

    /// <summary>
    /// Applies acknowledgements in memory, appends them to the log and responds once they commit. The caller must hold the lock.
    /// </summary>
    private void Acknowledge(ClusterMetadata state, AckedRuns done, PendingQueueRequest? turn, QueueRpcResponse response)
    {
        ImmutableArray<AckedPart> parts = done.ToParts(partition => Renew(state, partition, out _));
        bool wasFull = _deliveries.Tracked >= Limits.GroupInFlightMax;
        foreach (AckedPart part in parts)
        {
            _deliveries.Acknowledge(part);
        }

        parts = [.. parts.Select(part => part.WidenedTo(_deliveries.Of(part.Partition).Acked))];
        _moves.Write(new QueueAcknowledged(_owner.Segment, _key, parts), turn, response);
        Account();
        if (wasFull || _deliveries.Policy is not null)
        {
            Wake();
        }
    }

    /// <summary>
    /// Finds the acknowledgements in <paramref name="receipts"/> that name offsets beyond the log end, and adds them to
    /// <paramref name="missing"/>. This keeps a forged receipt from acknowledging future records. Only offsets that this coordinator did
    /// not deliver are looked up. Returns an error message if a read fails, and otherwise null.
    /// </summary>
    private async Task<string?> FindMissingAsync(ImmutableArray<DeliveryReceipt> receipts, HashSet<(PartitionNumber, Offset)> missing)
    {
        List<(PartitionNumber Partition, Offset At)> unseen = [];
        lock (_gate)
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
                PartitionRead read = await _entries.LookAsync(partition, at, _owner.Over);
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

    /// <summary>Ends or extends locks.</summary>
    private void Return(PendingQueueRequest turn)
    {
        TimeSpan now = Now;
        Advance();

        // The last errors are a convenience, and a node with many failed records has no memory for them.
        string? reason = _owner.Context.Groups.HasMemoryForReasons ? turn.Question.Reason : null;

        // A share consumer that is closing would fail the records that its polls on other brokers acquire.
        long member = turn.Question.Member;
        _waiting.FindAll(poll => member != 0 && poll.Question.Member == member).ForEach(poll => Dismiss(poll, QueueRpcResponse.Empty));
        ImmutableArray<int>.Builder late = ImmutableArray.CreateBuilder<int>();
        for (int i = 0; i < turn.Question.Receipts.Length; i++)
        {
            DeliveryReceipt receipt = turn.Question.Receipts[i];

            // A later coordinator holds this lock. This node would write nothing, and so not notice that it has been replaced.
            ReceiptVerdict verdict = receipt.Stamp.Segment.Value > _owner.Segment.Value ? ReceiptVerdict.Late : Judge(receipt);
            if (verdict == ReceiptVerdict.Good)
            {
                Deliveries part = _deliveries.Of(receipt.Partition);
                verdict = turn.Question.Verb switch
                {
                    QueueVerb.Extend => part.Extend(receipt.Offset, receipt.Stamp, now + turn.Question.Visibility, turn.Question.RunsAlone),
                    QueueVerb.Defer => part.Defer(receipt.Offset, receipt.Stamp, now),
                    _ when turn.Question.IsUnused => part.ReleaseUnused(receipt.Offset, receipt.Stamp, now),
                    _ when member != 0 => part.Abandon(receipt.Offset, receipt.Stamp, now),
                    _ => part.Release(receipt.Offset, receipt.Stamp, now, turn.Question.Delay, reason),
                };
            }

            if (verdict != ReceiptVerdict.Good)
            {
                late.Add(i);
            }
        }

        StoreFailures();
        _moves.Answer(turn, QueueRpcResponse.Done with { Late = late.ToImmutable() });
    }

    /// <summary>
    /// True if the target offset of a seek is beyond the log end that this node can see. Such a seek must be retried. Otherwise the offset
    /// would be stored with an outdated segment number, which would later look like a log truncation.
    /// </summary>
    private async Task<bool> IsUnknownAsync(PartitionNumber partition, Offset position) =>
        position > Offset.Zero
        && (await _entries.LookAsync(partition, new Offset(position.Value - 1), _owner.Over)).Status == PartitionReadStatus.AtEnd;

    /// <summary>Executes a request that delivers no records. The caller must hold the lock.</summary>
    private void Change(PendingQueueRequest turn, HashSet<(PartitionNumber, Offset)> missing)
    {
        QueueRpcRequest request = turn.Question;
        switch (request.Verb)
        {
            case QueueVerb.Acknowledge:
                Acknowledge(turn, missing);
                return; // Acknowledge itself wakes the waiting consumers, and only if a limit may have held them back.
            case QueueVerb.Release or QueueVerb.Extend or QueueVerb.Defer:
                Return(turn);
                break;
            case QueueVerb.Pause:
                Advance();
                _deliveries.Pause(request.Member, request.Cause, Now + request.Visibility);
                _moves.Answer(turn, _deliveries.HoldsAny(request.Member) ? QueueRpcResponse.Empty : QueueRpcResponse.Done);
                break;
            case QueueVerb.Reject:
                Reject(turn, missing);
                break;
            case QueueVerb.Place or QueueVerb.Create when !_deliveries.IsCreated && _owner.NoRoomFor(_key, request.IsRestore) is { } full:
                turn.Complete(QueueRpcResponse.Rejected(full));
                break;
            case QueueVerb.Create when !_deliveries.IsCreated:
                Create(turn);
                break;
            case QueueVerb.Place when !request.Failures.IsEmpty:
                Restore(turn);
                break;
            case QueueVerb.Place:
                Place(request.Partition, request.Position, NewestOf(request.Partition), turn);
                break;
            case >= QueueVerb.Finish:
                Operate(turn);
                break;
            case QueueVerb.Drop when _deliveries.IsCreated:
                _moves.Write(new QueueDropped(_owner.Segment, _key), turn, QueueRpcResponse.Done);
                _deliveries.Drop();
                break;
            case QueueVerb.Describe:
                Advance();
                _moves.Answer(
                    turn,
                    _deliveries.IsCreated
                        ? QueueRpcResponse.Done with { Places = [.. _deliveries.Known.Select(PlaceOf)] }
                        : QueueRpcResponse.Empty);
                break;
            default:
                _moves.Answer(turn, QueueRpcResponse.Done);
                break;
        }

        Account();
        Wake();
    }

    /// <summary>Stores all start offsets in one record, because a partition without one starts at its beginning.</summary>
    private void Create(PendingQueueRequest turn)
    {
        DeliveryStamp stamp = NextStamp();
        ImmutableArray<AckedPart> starts =
            [.. turn.Question.Starts.Select((start, number) => new AckedPart(new(number), start, [], NewestOf(new(number))))];
        _moves.Write(new QueueCreated(_owner.Segment, _key, stamp) { Starts = starts }, turn, QueueRpcResponse.Done);
        _deliveries.Create(stamp);
        foreach (AckedPart start in starts)
        {
            _deliveries.Place(start.Partition, start.Position, stamp);
            _deliveries.Of(start.Partition).Newest = start.Newest;
        }
    }

    private SegmentNumber NewestOf(PartitionNumber partition) =>
        _owner.Context.View.State.FindPartition(new PartitionId(_key.Topic, partition))?.Last.Number ?? default;

    /// <summary>Applies a seek in memory, appends it to the log and responds once it commits. The caller must hold the lock.</summary>
    private void Place(PartitionNumber partition, Offset position, SegmentNumber newest, PendingQueueRequest? turn)
    {
        bool isNew = !_deliveries.IsCreated;
        DeliveryStamp stamp = NextStamp();
        _moves.Write(new QueuePlaced(_owner.Segment, _key, partition, stamp, position, newest), turn, QueueRpcResponse.Done);
        _deliveries.Place(partition, position, stamp);
        _deliveries.Of(partition).Newest = newest;
        if (isNew)
        {
            StartAtLogStart();
        }
    }

    /// <summary>Returns the group's position, advanced past records that retention has deleted.</summary>
    private GroupPartitionProgress PlaceOf(PartitionNumber partition)
    {
        Deliveries part = _deliveries.Of(partition);
        part.TrimTo(_owner.Context.View.State.FindPartition(new PartitionId(_key.Topic, partition))?.Start ?? Offset.Zero);
        return new GroupPartitionProgress(partition, part.Acked.Position, part.Acked.CountAbove, part.InFlight)
        {
            Retrying = part.Returned - part.Failed.Dead.Count,
            Archiving = part.Failed.Dead.Count,
            Waiting = DescribeWaiting(part),
        };
    }

    /// <summary>Checks whether a delivery receipt is still valid. It counts as stale if the group or partition does not exist.</summary>
    private ReceiptVerdict Judge(in DeliveryReceipt receipt)
    {
        if (!_deliveries.IsCreated || _owner.Context.View.State.FindPartition(new PartitionId(_key.Topic, receipt.Partition)) is null)
        {
            return ReceiptVerdict.Late;
        }

        Deliveries part = _deliveries.Of(receipt.Partition);
        ReceiptVerdict verdict = part.Judge(receipt.Offset, receipt.Stamp);
        bool isOneTooMany = receipt.Offset >= part.Next && part.Acked.Above.Count >= Limits.GroupInFlightMax;
        return verdict == ReceiptVerdict.Good && isOneTooMany ? ReceiptVerdict.Late : verdict;
    }

    /// <summary>
    /// Marks the request as started, so that it can no longer be cancelled. Fails it and returns false if the group is closed or the caller
    /// has stopped waiting.
    /// </summary>
    private bool MayBegin(PendingQueueRequest turn)
    {
        if (!_isClosed && turn.TryBegin())
        {
            return true;
        }

        turn.Complete(_isClosed ? QueueRpcResponse.Changing : QueueRpcResponse.Abandoned);
        return false;
    }
}
