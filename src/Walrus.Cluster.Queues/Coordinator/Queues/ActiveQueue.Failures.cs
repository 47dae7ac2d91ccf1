using System.Collections.Immutable;

namespace Walrus.Cluster;

/// <content>Stores delivery counts, and archives the records that were rejected or have failed their last attempt.</content>
internal sealed partial class ActiveQueue
{
    private const int DeadLettersAtOnce = 256;

    private static readonly TimeSpan RefetchTime = TimeSpan.FromMilliseconds(250);

    private TimeSpan _lastAttemptsFirstUntil;
    private QueueTable? _configuredBy;
    private bool _isArchiving;

    /// <summary>True if the group has work to do, or memory to account for, even without consumers.</summary>
    private bool HasStoredState => _deliveries.Policy is null ? _deliveries.HasDead : _deliveries.HasUnfinishedDeliveries;

    private void Configure()
    {
        if (_owner.Context.View.State.Queues is var queues && queues != _configuredBy)
        {
            _configuredBy = queues;
            _deliveries.Configure(queues.Of(_key.Name.Value).PolicyFor(_key.Topic));
            Account();
            Wake();
        }
    }

    /// <summary>Applies the current configs and time. The caller must hold the lock.</summary>
    private void Advance()
    {
        Configure();
        if (_deliveries.Expire(Now) && _deliveries.Policy is not null)
        {
            Wake();
        }

        StoreFailures();
        ForgetDeletedRetries();
    }

    /// <summary>A record in backoff is not read, so it would count against the lock limit after its deletion.</summary>
    private void ForgetDeletedRetries()
    {
        foreach ((PartitionNumber partition, Deliveries part) in _deliveries.Partitions)
        {
            if (part.Failed.NextDue is not null)
            {
                ForgetDeleted(partition, part);
            }
        }
    }

    private void ForgetDeleted(PartitionNumber partition, Deliveries part)
    {
        if (_owner.Context.View.State.FindPartition(new PartitionId(_key.Topic, partition))?.Start is { } start
            && start > part.Acked.Position)
        {
            part.TrimTo(start);
            Account();
        }
    }

    private void StoreFailures()
    {
        if (_isClosed)
        {
            return;
        }

        foreach ((PartitionNumber partition, Deliveries part) in _deliveries.Partitions)
        {
            if (part.TakeUnstored() is [_, ..] failures)
            {
                SegmentNumber newest = Renew(_owner.Context.View.State, partition, out _).Newest;
                ImmutableArray<FailedDelivery> stored = [.. failures.Select(failure => WithBackoff(part, failure))];
                _moves.Write(new QueueFailed(_owner.Segment, _key, partition, newest, stored), null, QueueRpcResponse.Done);
            }

            if (!_isArchiving && part.Failed.Dead.Count > 0)
            {
                _isArchiving = true;
                _ = BackgroundWork.Start(ArchiveAsync);
            }
        }
    }

    private FailedDelivery WithBackoff(Deliveries part, FailedDelivery failure)
    {
        if (failure.Kind != FailureKind.Retry || _owner.Context.View.State.Level < FormatLevel.Five)
        {
            return failure;
        }

        return failure with { Backoff = StoredBackoff.Of(_owner.Context.Time.GetUtcNow(), part.Failed.DueOf(failure.Offset) - Now) };
    }

    private bool HasLastAttemptFor(QueueRpcRequest request) =>
        request.Partitions.Any(partition => _deliveries.Of(partition).Failed.LastAttempts.Count > 0);

    /// <summary>
    /// A prefetch must not acquire a last attempt. It ends instead, and the client fetches again when its application polls. The other
    /// partitions pause briefly, because the consumer would otherwise always hold some of their records.
    /// </summary>
    private bool TryEndPrefetch(PendingQueueRequest turn)
    {
        if (!turn.IsPrefetch || !HasLastAttemptFor(turn.Question))
        {
            return false;
        }

        _lastAttemptsFirstUntil = Now + RefetchTime;
        Dismiss(turn, QueueRpcResponse.Empty);
        return true;
    }

    private void Reject(PendingQueueRequest turn, HashSet<(PartitionNumber, Offset)> missing)
    {
        // A receipt of an earlier coordinator adds a record to this one.
        int tracked = _deliveries.Tracked;
        int room = Math.Min(Limits.GroupInFlightMax - tracked, _owner.Context.Groups.RoomFor(tracked));
        ImmutableArray<int>.Builder late = ImmutableArray.CreateBuilder<int>();
        foreach ((int index, DeliveryReceipt receipt) in turn.Question.Receipts.Index())
        {
            ReceiptVerdict verdict = missing.Contains((receipt.Partition, receipt.Offset)) ? ReceiptVerdict.Late : Judge(receipt);
            if (verdict == ReceiptVerdict.Good && (_deliveries.Of(receipt.Partition).IsTracked(receipt.Offset) || room-- > 0))
            {
                // The record may be in a newer segment than the stored one. Noting that afterwards would look like a log truncation.
                Renew(_owner.Context.View.State, receipt.Partition, out _).Reject(receipt.Offset, turn.Question.Reason);
            }
            else if (verdict != ReceiptVerdict.Done)
            {
                late.Add(index);
            }
        }

        StoreFailures();
        _moves.Answer(turn, QueueRpcResponse.Done with { Late = late.ToImmutable() });
    }

    private void Restore(PendingQueueRequest turn)
    {
        QueueRpcRequest request = turn.Question;
        Configure();
        Place(request.Partition, request.Position, NewestOf(request.Partition), turn: null);
        foreach (FailedDelivery failure in request.Failures)
        {
            _deliveries.Of(request.Partition).Record(failure);
        }

        StoreFailures();
        _moves.Answer(turn, QueueRpcResponse.Done);
    }

    /// <summary>Acknowledges a record only after its dead letter is stored. A crash can duplicate the letter, but not lose it.</summary>
    private async Task ArchiveAsync()
    {
        Backoff backoff = new(Limits.GroupWatchPause, Limits.RouteWaitMax, static () => 0);
        try
        {
            while (TakeDead() is var (batches, stored))
            {
                bool isStored = (await stored).Status == CursorStatus.Done;
                bool isComplete = isStored;
                foreach (DeadBatch batch in batches.TakeWhile(_ => isStored && !_owner.IsOver))
                {
                    IReadOnlyList<Offset> archived = await _owner.Context.DeadLetters(_key, batch.Partition, batch.Records);
                    isComplete &= archived.Count == batch.Records.Length;
                    Acknowledge(batch, archived);
                }

                await Task.Delay(backoff.Next(wasStable: isComplete), _owner.Context.Time, _owner.Over);
            }
        }
        catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException && _owner.IsOver)
        {
            // The next coordinator continues.
        }
        catch (Exception e)
        {
            _owner.Context.Log.GroupDied(_key, e);
            _owner.Break("an internal error");
        }
    }

    /// <summary>Returns the records to archive, and a task that completes when their failures are stored. Null if there are none.</summary>
    private (DeadBatch[] Batches, Task<QueueRpcResponse> Stored)? TakeDead()
    {
        lock (_gate)
        {
            _isArchiving = !_isClosed && _deliveries.HasDead;
            if (!_isArchiving)
            {
                return null;
            }

            PendingQueueRequest barrier = new(new(QueueVerb.Describe, _key), _owner.Context.View.Own.Node, CancellationToken.None);
            _ = barrier.TryBegin();
            _moves.Answer(barrier, QueueRpcResponse.Done);
            IEnumerable<DeadBatch> batches =
                from part in _deliveries.Partitions
                from offsets in part.Value.Failed.Dead.Chunk(DeadLettersAtOnce)
                select new DeadBatch(part.Key, part.Value.Era, [.. offsets.Select(at => part.Value.Failed.Find(at)!.Value)]);
            return ([.. batches], barrier.End);
        }
    }

    private void Acknowledge(DeadBatch batch, IReadOnlyList<Offset> archived)
    {
        AckedRuns runs = new();
        foreach (Offset at in archived)
        {
            runs.Add(batch.Partition, at);
        }

        lock (_gate)
        {
            if (!runs.IsEmpty && !_isClosed && _deliveries.Of(batch.Partition).Era == batch.Era)
            {
                Acknowledge(_owner.Context.View.State, runs, turn: null, QueueRpcResponse.Done);
            }
        }
    }

    private sealed record DeadBatch(PartitionNumber Partition, DeliveryStamp Era, ImmutableArray<FailedDelivery> Records);
}
