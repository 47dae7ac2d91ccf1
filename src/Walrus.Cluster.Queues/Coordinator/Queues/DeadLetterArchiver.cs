using System.Collections.Immutable;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Queues;

/// <summary>
/// Passes the records that a group has given up to the <see cref="ILetterSink"/>, each exactly once. It stores a batch's stamp, appends the
/// batch, and then acknowledges its records. The next coordinator repeats a stamped batch, and its partition recognizes the duplicate.
/// At most one loop runs.
/// </summary>
internal sealed class DeadLetterArchiver(QueueContext queue, QueueLedger ledger)
{
    private const int RecordsAtOnce = 1_000;

    private static readonly QueueRpcResponse Delayed = QueueRpcResponse.Unknown(
        "the letters cannot be republished yet; the broker keeps trying, and logs the cause as event 2318");

    /// <summary>Each partition has its own producer, because a higher epoch would fence another partition's unfinished batch.</summary>
    private readonly Dictionary<PartitionNumber, LetterStamp> _stamps = [];
    private readonly List<(PendingQueueRequest Turn, ImmutableArray<int>.Builder Late)> _waiting = [];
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

    /// <summary>
    /// Responds once none of the request's letters is pending. <paramref name="late"/> has the indexes of those that it has not taken. The
    /// caller must hold the queue's lock.
    /// </summary>
    public void RespondWhenWritten(PendingQueueRequest turn, ImmutableArray<int>.Builder late)
    {
        _waiting.Add((turn, late));
        RespondToFinished();
    }

    private async Task RunAsync()
    {
        Backoff backoff = new(ActiveQueue.GroupWatchPause, ClusterTimeouts.RouteWaitMax, static () => 0);
        try
        {
            while (FindPartitions() is [_, ..] partitions)
            {
                bool isComplete = true;
                foreach (PartitionNumber partition in partitions)
                {
                    queue.Owner.Over.ThrowIfCancellationRequested();
                    isComplete &= await ArchiveAsync(partition);
                }

                TimeSpan pause = backoff.Next(wasStable: isComplete);
                if (!isComplete)
                {
                    FailWaiting();
                    await Task.Delay(pause, queue.Node.Time, queue.Owner.Over);
                }
            }
        }
        catch (Exception e) when (queue.IsShutdown(e))
        {
            FailWaiting(); // The next coordinator continues.
        }
        catch (Exception e)
        {
            queue.Fail(e);
            FailWaiting();
        }
    }

    /// <summary>If there are none, the loop must end.</summary>
    private PartitionNumber[] FindPartitions()
    {
        lock (queue.Gate)
        {
            _isRunning = !ledger.IsClosed && ledger.Deliveries.HasDead;
            if (_isRunning)
            {
                return [.. ledger.Deliveries.Partitions.Where(static part => part.Value.Failed.Dead.Count > 0).Select(part => part.Key)];
            }

            RespondToFinished();
            FailWaiting();
            return [];
        }
    }

    /// <summary>Archives one batch. Returns false if that must be repeated later.</summary>
    private async Task<bool> ArchiveAsync(PartitionNumber partition)
    {
        Pending pending = TakePending(partition);
        if (pending.Records.IsEmpty)
        {
            return true;
        }

        if (queue.Node.Letters is not { } sink || await sink.PrepareAsync(queue.Key, partition, pending.Records) is not { } batch)
        {
            return false;
        }

        Task<bool> saving = batch is LettersToWrite letters ? WriteAsync(sink, pending, letters) : StoreAsync(pending);
        bool isDone = await saving;
        if (isDone)
        {
            Finish(pending, batch);
        }

        return isDone;
    }

    /// <summary>A stamped batch comes first, so that a partition has at most one.</summary>
    private Pending TakePending(PartitionNumber partition)
    {
        lock (queue.Gate)
        {
            Deliveries part = ledger.Deliveries.Of(partition);
            FailedDelivery[] dead = [.. part.Failed.Dead.Select(at => part.Failed.Find(at)!.Value)];
            LetterStamp? stamp = dead.Select(static one => one.Stamp).FirstOrDefault(static one => one is not null);
            return new Pending(partition, part.Era, [.. dead.Where(one => one.Stamp == stamp).Take(RecordsAtOnce)]);
        }
    }

    private async Task<bool> WriteAsync(ILetterSink sink, Pending pending, LettersToWrite letters)
    {
        LetterStamp? stamp = pending.Records[0].Stamp;
        if (stamp is null && queue.Metadata.Level >= FormatLevel.Six)
        {
            stamp = await NextStampAsync(sink, pending.Partition);
            if (stamp is null)
            {
                return false;
            }
        }

        FailedDelivery[] stamped = [.. pending.Records.IntersectBy(letters.Offsets, one => one.Offset).Select(Stamp)];
        return await StoreAsync(pending, stamped) && await letters.AppendAsync(stamp);

        FailedDelivery Stamp(FailedDelivery record) => record with { Stamp = stamp };
    }

    private async ValueTask<LetterStamp?> NextStampAsync(ILetterSink sink, PartitionNumber partition)
    {
        if (_stamps.TryGetValue(partition, out LetterStamp last) && last.Epoch.Value < short.MaxValue - 1)
        {
            return _stamps[partition] = last with { Epoch = new ProducerEpoch((short)(last.Epoch.Value + 1)) };
        }

        if (await sink.AllocateProducerAsync() is not { } producer)
        {
            return null;
        }

        return _stamps[partition] = new LetterStamp(producer, default);
    }

    /// <summary>Returns true once the group's failures have committed, including the changed ones.</summary>
    private async Task<bool> StoreAsync(Pending pending, params FailedDelivery[] changed)
    {
        PendingQueueRequest barrier = new(new(QueueVerb.Describe, queue.Key), queue.Node.View.Own.Node, CancellationToken.None);
        lock (queue.Gate)
        {
            if (FindCurrent(pending) is not { } part || !Array.TrueForAll(changed, one => part.IsDead(one.Offset)))
            {
                return false;
            }

            Array.ForEach(changed, one => part.Record(one));
            ledger.StoreFailures();
            _ = barrier.TryBegin();
            ledger.Respond(barrier, QueueRpcResponse.Done);
        }

        QueueRpcResponse outcome = await barrier.End;
        return outcome.Status == CursorStatus.Done;
    }

    private void Finish(Pending pending, LetterBatch batch)
    {
        lock (queue.Gate)
        {
            if (FindCurrent(pending) is not { } part)
            {
                return;
            }

            if (batch is LettersToReopen)
            {
                foreach (Offset at in batch.Offsets)
                {
                    part.Record(new FailedDelivery(at, Count: 1));
                }

                ledger.StoreFailures();
            }
            else
            {
                AckedRuns runs = new();
                foreach (Offset at in batch.Offsets)
                {
                    runs.Add(pending.Partition, at);
                }

                ledger.Acknowledge(queue.Metadata, runs, turn: null, QueueRpcResponse.Done);
            }

            RespondToFinished();
        }
    }

    /// <summary>Returns null if the group has closed, or has been reset or deleted.</summary>
    private Deliveries? FindCurrent(Pending pending) =>
        !ledger.IsClosed && ledger.Deliveries.Of(pending.Partition) is var part && part.Era == pending.Era ? part : null;

    private void RespondToFinished() => _waiting.RemoveAll(waiting =>
    {
        QueueRpcRequest request = waiting.Turn.Question;
        Deliveries part = ledger.Deliveries.Of(request.Partition);
        if (request.Failures.Any(letter => part.IsDead(letter.Offset)))
        {
            return false;
        }

        IEnumerable<int> reopened = request.Failures.Index().Where(one => !part.Acked.Contains(one.Item.Offset)).Select(one => one.Index);
        ledger.Respond(waiting.Turn, QueueRpcResponse.Done with { Late = [.. waiting.Late.Union(reopened).Order()] });
        return true;
    });

    private void FailWaiting()
    {
        lock (queue.Gate)
        {
            _waiting.ForEach(static waiting => waiting.Turn.Complete(Delayed));
            _waiting.Clear();
        }
    }

    private sealed record Pending(PartitionNumber Partition, DeliveryStamp Era, ImmutableArray<FailedDelivery> Records);
}
