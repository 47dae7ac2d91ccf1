using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster.Queues;

/// <summary>
/// Runs the requests that deliver no records. Each first does the reads that validate it, and then takes effect in one step under the
/// queue's lock. Thread-safe.
/// </summary>
internal sealed class QueueChanges(QueueContext queue, QueueLedger ledger, WaitingPolls polls, QueueEntries entries, QueueSignal signal)
{
    private readonly QueueDeliveries _deliveries = ledger.Deliveries;
    private readonly ReceiptRequests _receipts = new(queue, ledger, polls, entries);
    private readonly OperatorRequests _operators = new(queue, ledger);

    public async Task RunAsync(PendingQueueRequest turn)
    {
        try
        {
            QueueRpcRequest request = turn.Question;
            HashSet<(PartitionNumber, Offset)> missing = [];
            string? problem = null;
            if (request.Verb is QueueVerb.Acknowledge or QueueVerb.Reject)
            {
                problem = await _receipts.FindMissingAsync(request.Receipts, missing);
            }
            else if (NeedsCurrentMetadata(request) && !await queue.Node.CatchUp())
            {
                problem = "the group's coordinator cannot reach the metadata leader; retry";
            }
            else if (request.Verb == QueueVerb.Place && await IsUnknownAsync(request.Partition, request.Position))
            {
                problem = $"the group's coordinator cannot confirm yet that partition {request.Partition} contains offset "
                    + $"{request.Position}; retry";
            }

            if (problem is not null)
            {
                turn.Complete(QueueRpcResponse.Unmoved(problem));
                return;
            }

            lock (queue.Gate)
            {
                if (ledger.TryBegin(turn))
                {
                    Apply(turn, missing);
                }
            }
        }
        catch (OperationCanceledException) when (queue.Owner.IsOver)
        {
            turn.Complete(QueueRpcResponse.Changing);
        }
        catch (Exception e)
        {
            queue.Fail(e);
            turn.Complete(QueueRpcResponse.Unknown($"the group's coordinator failed: {e.Message}"));
        }
    }

    /// <summary>After a promotion's write, the coordinator knows that it must reject a running mirror's.</summary>
    private bool NeedsCurrentMetadata(QueueRpcRequest request) =>
        request.Verb is QueueVerb.Create or QueueVerb.Finish or QueueVerb.GiveUp
        || !request.Failures.IsEmpty
        || (request.IsRestore && queue.FindTopic() is { IsMirror: true });

    /// <summary>
    /// True if the target offset of a seek is beyond the log end that this node can see. Such a seek must be retried. Otherwise the offset
    /// would be stored with an outdated segment number, which would later look like a log truncation.
    /// </summary>
    private async Task<bool> IsUnknownAsync(PartitionNumber partition, Offset position)
    {
        if (position <= Offset.Zero)
        {
            return false;
        }

        PartitionRead previous = await entries.LookAsync(partition, new Offset(position.Value - 1), queue.Owner.Over);
        return previous.Status == PartitionReadStatus.AtEnd;
    }

    private void Apply(PendingQueueRequest turn, HashSet<(PartitionNumber, Offset)> missing)
    {
        QueueRpcRequest request = turn.Question;
        switch (request.Verb)
        {
            case QueueVerb.Acknowledge:
                _receipts.Acknowledge(turn, missing);
                return; // The ledger wakes the waiting consumers.
            case QueueVerb.Release or QueueVerb.Extend or QueueVerb.Defer:
                _receipts.ChangeLocks(turn);
                break;
            case QueueVerb.Pause:
                Pause(turn);
                break;
            case QueueVerb.Reject:
                _receipts.Reject(turn, missing);
                break;
            case QueueVerb.Place or QueueVerb.Create
                when !_deliveries.IsCreated && queue.Owner.NoRoomFor(queue.Key, request.IsRestore) is { } tooMany:
                turn.Complete(QueueRpcResponse.Rejected(tooMany));
                break;
            case QueueVerb.Create when !_deliveries.IsCreated:
                ledger.Create(request.Starts, turn);
                break;
            case QueueVerb.Place when request.IsMirrored && queue.FindTopic()?.FollowsSourceAt(queue.Node.Time.GetUtcNow()) != true:
                turn.Complete(QueueRpcResponse.Rejected(MirrorState.Sealed));
                break;
            case QueueVerb.Place when !request.Failures.IsEmpty:
                _operators.Restore(turn);
                break;
            case QueueVerb.Place:
                ledger.Seek(request.Partition, request.Position, turn);
                break;
            case >= QueueVerb.Finish:
                _operators.Operate(turn);
                break;
            case QueueVerb.Drop when _deliveries.IsCreated:
                ledger.Drop(turn);
                break;
            case QueueVerb.Describe:
                _operators.Describe(turn);
                break;
            default:
                ledger.Respond(turn, QueueRpcResponse.Done);
                break;
        }

        ledger.Account();
        signal.Wake();
    }

    private void Pause(PendingQueueRequest turn)
    {
        QueueRpcRequest request = turn.Question;
        ledger.Advance();
        _deliveries.Pause(request.Member, request.Cause, queue.Now + request.Visibility);
        ledger.Respond(turn, _deliveries.HoldsAny(request.Member) ? QueueRpcResponse.Empty : QueueRpcResponse.Done);
    }
}
