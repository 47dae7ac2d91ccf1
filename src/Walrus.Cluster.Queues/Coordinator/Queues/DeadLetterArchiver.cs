using System.Collections.Immutable;

namespace Walrus.Cluster.Queues;

/// <summary>
/// Writes the dead letters of a queue's records that were rejected or have failed their last attempt. At most one loop runs. It
/// acknowledges a record only after its dead letter is stored, so a crash can duplicate the letter, but not lose it.
/// </summary>
internal sealed class DeadLetterArchiver(QueueContext queue, QueueLedger ledger)
{
    private const int DeadLettersAtOnce = 256;

    private bool _isRunning;

    /// <summary>The caller must hold the queue's lock.</summary>
    public void EnsureRunning()
    {
        if (!_isRunning)
        {
            _isRunning = true;
            _ = BackgroundWork.Start(RunAsync);
        }
    }

    private async Task RunAsync()
    {
        Backoff backoff = new(ActiveQueue.GroupWatchPause, ClusterTimeouts.RouteWaitMax, static () => 0);
        try
        {
            while (TakeDead() is var (batches, stored))
            {
                QueueRpcResponse outcome = await stored;
                bool isStored = outcome.Status == CursorStatus.Done;
                bool isComplete = isStored;
                foreach (DeadBatch batch in batches)
                {
                    if (!isStored || queue.Owner.IsOver)
                    {
                        break;
                    }

                    IReadOnlyList<Offset> archived = await queue.Node.DeadLetters(queue.Key, batch.Partition, batch.Records);
                    if (archived.Count != batch.Records.Length)
                    {
                        isComplete = false;
                    }

                    Acknowledge(batch, archived);
                }

                await Task.Delay(backoff.Next(wasStable: isComplete), queue.Node.Time, queue.Owner.Over);
            }
        }
        catch (Exception e) when (queue.IsShutdown(e))
        {
            // The next coordinator continues.
        }
        catch (Exception e)
        {
            queue.Fail(e);
        }
    }

    /// <summary>Returns the records to archive, and a task that completes when their failures are stored. Null if there are none.</summary>
    private (DeadBatch[] Batches, Task<QueueRpcResponse> Stored)? TakeDead()
    {
        lock (queue.Gate)
        {
            _isRunning = !ledger.IsClosed && ledger.Deliveries.HasDead;
            if (!_isRunning)
            {
                return null;
            }

            PendingQueueRequest barrier = new(new(QueueVerb.Describe, queue.Key), queue.Node.View.Own.Node, CancellationToken.None);
            _ = barrier.TryBegin();
            ledger.Respond(barrier, QueueRpcResponse.Done);
            IEnumerable<DeadBatch> batches =
                from part in ledger.Deliveries.Partitions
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

        lock (queue.Gate)
        {
            if (!runs.IsEmpty && !ledger.IsClosed && ledger.Deliveries.Of(batch.Partition).Era == batch.Era)
            {
                ledger.Acknowledge(queue.Metadata, runs, turn: null, QueueRpcResponse.Done);
            }
        }
    }

    private sealed record DeadBatch(PartitionNumber Partition, DeliveryStamp Era, ImmutableArray<FailedDelivery> Records);
}
