using Walrus.Protocol;

namespace Walrus.Client.Producing;

/// <summary>
/// The idempotent sender for one partition. Assigns sequence numbers, keeps up to <see cref="ProducerLimits.BatchesInFlightMax"/> batches
/// in flight, and resends them in order after a failure. After abandoning a batch, it switches to a new producer id (KIP-360).
/// </summary>
/// <remarks>A batch that is rejected for its records is halved until it is accepted, or until the invalid record is alone.</remarks>
internal sealed class ProducerLane(ProducerContext context, TopicName topic, int partition, Action lookAgain)
{
    private readonly Lock _gate = new();
    private readonly Queue<ProducerItem> _waiting = new();
    private readonly List<ProducerBatch> _window = [];
    private readonly ProducerSequence _sequence = new();
    private readonly BatchSizeLimit _batchLimit = new(context.Options.BatchBytes, context.Options.TimeProvider);
    private readonly PartitionOutage _outage = new(context.Options.TimeProvider);
    private long _attemptedAt;
    private TaskCompletionSource _added = New();
    private int _inFlightMax = ProducerLimits.BatchesInFlightMax;
    private bool _isRunning;
    private int _failures;
    private Exception? _stoppedBy;

    private Exception? OfflineFailure => context.Options.FailsWhileOffline ? _outage.Cause : null;

    /// <summary>Enqueues an entry. The order of calls determines the order in the partition.</summary>
    public void Add(ProducerItem item)
    {
        lock (_gate)
        {
            // One batch at a time finds out whether an offline partition has returned.
            if ((_stoppedBy ?? (_isRunning ? OfflineFailure : null)) is { } failure)
            {
                context.Puts.Fail(item, failure);
                return;
            }

            _waiting.Enqueue(item);
            _added.TrySetResult();
            if (_isRunning)
            {
                return;
            }

            _isRunning = true;
        }

        _ = Task.Run(RunAsync);
    }

    private static TaskCompletionSource New() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private async Task RunAsync()
    {
        try
        {
            while (FillOrSleep())
            {
                SendAttemptResult end = await SendAsync().ConfigureAwait(false);
                if (end.Outcome == SendAttemptOutcome.Stored)
                {
                    continue;
                }

                _outage.OnFailed(end, _attemptedAt);
                Decide(end);
                RemoveFollowers();
                if (end.Outcome is not (SendAttemptOutcome.Rejected or SendAttemptOutcome.InvalidRecords))
                {
                    await context.PauseAsync(_failures++).ConfigureAwait(false);
                }
            }
        }
        catch (Exception fault)
        {
            End(fault is OperationCanceledException ? new ObjectDisposedException(nameof(WalrusProducer)) : fault);
        }
    }

    /// <summary>
    /// Moves queued entries into batches, up to the in-flight limit. Returns false if there is no batch to send; the send loop must then
    /// exit without touching any state.
    /// </summary>
    private bool FillOrSleep()
    {
        lock (_gate)
        {
            Fill();
            _isRunning = _window.Count > 0;
            return _isRunning;
        }
    }

    private void Fill()
    {
        lock (_gate)
        {
            _added = New();
            while (_window.Count < ProducerLimits.BatchesInFlightMax && _waiting.Count > 0)
            {
                ProducerBatch batch = Take();
                batch.RemoveFollowers();
                if (batch.Count > 0)
                {
                    _window.Add(batch);
                }
            }
        }
    }

    /// <summary>A batch that keeps its sequence numbers is stored only if the failed one before it was, too.</summary>
    private void RemoveFollowers()
    {
        foreach (ProducerBatch batch in _window.Where(static batch => !batch.IsNumbered))
        {
            batch.RemoveFollowers();
        }

        _window.RemoveAll(static batch => batch.Count == 0);
    }

    private ProducerBatch Take()
    {
        List<ProducerItem> items = [_waiting.Dequeue()];
        int bytes = items[0].Bytes;
        int bytesMax = _batchLimit.Bytes;
        while (items.Count < ProducerLimits.ProducerBatchEntriesMax && _waiting.TryPeek(out ProducerItem? next)
            && bytes + next.Bytes <= bytesMax
            && bytes + next.Bytes + RequestWriter.ProduceOverheadBytesMax(topic, items.Count + 1) <= context.Options.MaxFrameBytes)
        {
            bytes += next.Bytes;
            items.Add(_waiting.Dequeue());
        }

        return new ProducerBatch(items, context.Puts);
    }

    /// <summary>
    /// Sends batches until all are acknowledged or one fails. After a failure, returns only when no request is in flight.
    /// </summary>
    private async Task<SendAttemptResult> SendAsync()
    {
        WalrusClient server = context.Servers.Present(out int place, isOffline: _outage.Cause is not null);
        _attemptedAt = context.Options.TimeProvider.GetTimestamp();
        SendAttemptResult end;
        using CancellationTokenSource round = CancellationTokenSource.CreateLinkedTokenSource(context.Stop);
        try
        {
            if (_window[0].Attempt is null)
            {
                await server.ConnectAsync(round.Token).ConfigureAwait(false);
            }

            _sequence.Identity ??= await server.NewProducerAsync(round.Token).ConfigureAwait(false);
            end = await AwaitHeadAsync(server, round).ConfigureAwait(false);
        }
        catch (WalrusException cause)
        {
            // Connecting or getting a producer ID failed, so no batch was sent.
            end = new SendAttemptResult(
                cause is ServerErrorException { Code: ServerErrorCode.UnknownCommand }
                    ? SendAttemptOutcome.Rejected
                    : SendAttemptOutcome.NotNow,
                cause);
        }

        if (end.Outcome != SendAttemptOutcome.Stored)
        {
            await round.CancelAsync().ConfigureAwait(false); // Cancel the batches that are still unsent.
            await SettleAsync().ConfigureAwait(false);
            if (end.IsServersFault)
            {
                context.Servers.Leave(place);
            }
        }

        return end;
    }

    private async Task<SendAttemptResult> AwaitHeadAsync(WalrusClient server, CancellationTokenSource round)
    {
        while (true)
        {
            foreach (ProducerBatch batch in _window.Take(_inFlightMax))
            {
                if (!batch.IsNumbered)
                {
                    batch.Number(topic, partition, _sequence.Take(batch.Count));
                }

                batch.Attempt ??= server.ProduceAsync(batch.Kind, topic, batch.Frame, round.Token);
            }

            ProducerBatch head = _window[0];
            if (_window.Count < ProducerLimits.BatchesInFlightMax
                && await Task.WhenAny(head.Attempt!, Added()).ConfigureAwait(false) != head.Attempt)
            {
                Fill();
                continue;
            }

            SendAttemptResult end = await EndOfAsync(head).ConfigureAwait(false);
            if (end.Outcome != SendAttemptOutcome.Stored)
            {
                return end;
            }

            Fill();
            if (_window.Count == 0)
            {
                return end;
            }
        }
    }

    private Task Added()
    {
        lock (_gate)
        {
            return _added.Task;
        }
    }

    /// <summary>Awaits a batch's send attempt, and removes the batch from the in-flight window if it was stored.</summary>
    private async Task<SendAttemptResult> EndOfAsync(ProducerBatch batch)
    {
        SendAttemptResult end;
        try
        {
            long offset = await batch.Attempt!.ConfigureAwait(false);
            _ = _window.Remove(batch);
            _failures = 0; // Reset the backoff after every stored batch, because a busy partition always has more batches in flight.
            _inFlightMax = ProducerLimits.BatchesInFlightMax;
            _sequence.Stored();
            _outage.OnStored();
            _attemptedAt = context.Options.TimeProvider.GetTimestamp();
            batch.Complete(partition, offset);
            return new SendAttemptResult(SendAttemptOutcome.Stored);
        }
        catch (WalrusException cause)
        {
            end = SendAttemptResult.Of(cause);
        }
        catch (OperationCanceledException)
        {
            end = new SendAttemptResult(
                SendAttemptOutcome.Unknown,
                new OutcomeUnknownException(
                    $"PRODUCE {topic}: an earlier batch failed. This batch may have been sent, so its outcome is unknown."));
        }

        batch.MayBeStored |= end.Outcome == SendAttemptOutcome.Unknown;
        return end;
    }

    /// <summary>Awaits all attempts in flight and marks the failed batches for resending.</summary>
    private async Task SettleAsync()
    {
        foreach (ProducerBatch batch in _window.ToArray())
        {
            if (batch.Attempt is not null)
            {
                _ = await EndOfAsync(batch).ConfigureAwait(false);
                batch.Attempt = null;
            }
        }
    }

    /// <summary>Handles the failure of the oldest batch. No request is in flight.</summary>
    private void Decide(SendAttemptResult end)
    {
        if (_window.Count == 0)
        {
            return; // Nothing to retry: the remaining attempts completed and stored their batches.
        }

        if (end.Outcome is SendAttemptOutcome.Rejected or SendAttemptOutcome.OutOfOrder)
        {
            lookAgain(); // Refresh the topic's partition count, because the topic may have been recreated.
        }

        ProducerBatch head = _window[0];
        if (end.Outcome == SendAttemptOutcome.Rejected)
        {
            GiveUp(head, end.Cause!);
        }
        else if (end.Outcome == SendAttemptOutcome.InvalidRecords && head.Count == 1)
        {
            FailInvalidRecord(head, end.Cause!);
        }
        else if (OfflineFailure is { } offline)
        {
            GiveUp(head, offline);
            GiveUpOthers(offline, static _ => true);
        }
        else if (context.IsOver(head.Deadline))
        {
            string what = $"PRODUCE {topic}: not stored within {context.Options.DeliveryTimeout}; last error: {end.Cause?.Message}";
            GiveUp(
                head,
                new RequestTimeoutException(head.MayBeStored ? what + " It may still be stored." : what, head.MayBeStored, end.Cause));
            GiveUpOthers(new RequestTimeoutException(what, isOutcomeUnknown: false, end.Cause), context.IsOver);
        }
        else if (end.Outcome == SendAttemptOutcome.OutOfOrder && !head.MayBeStored)
        {
            // The broker did not expect this sequence number. Either the leader expired this producer's state, or it lost acknowledged
            // batches, which is possible unless acks=quorum. This batch was not stored, so resend it under a new producer ID.
            Renew(mayBeStored: false);
        }
        else if (end.Outcome == SendAttemptOutcome.OutOfOrder && _sequence.IsStoppedAtSkipped(end.Cause!))
        {
            RenumberInNextEpoch();
        }
        else if (end.Outcome == SendAttemptOutcome.InvalidRecords)
        {
            Split(head, end.Cause!);
        }
    }

    private void Split(ProducerBatch head, WalrusException cause)
    {
        if (BatchRejection.IsTooLarge(cause))
        {
            _batchLimit.Reduce(head.Bytes);
        }

        if (!head.MayBeStored)
        {
            RenumberInNextEpoch(); // The later batches were cancelled in flight. This makes their outcome known again.
        }

        _inFlightMax = 1; // Another rejection is likely, and would waste the later batches.
        _window.RemoveAt(0);
        _window.InsertRange(0, head.Split(topic, partition));
    }

    private void FailInvalidRecord(ProducerBatch head, WalrusException cause)
    {
        Exception failure = FailureOf(head, cause);
        bool isSkipped = context.Options.SkipsInvalidRecords && BatchRejection.IsCausedByRecords(cause);
        if (context.Options.StopAtFailure && !isSkipped)
        {
            Stop(failure);
            return;
        }

        _inFlightMax = 1;
        _window.RemoveAt(0);
        if (head.MayBeStored && _window.Exists(static batch => batch.MayBeStored))
        {
            // An earlier attempt may have stored this record under other settings, and the later ones too. These keep their sequence
            // numbers, so the broker either acknowledges them or reports that it still waits for this record.
            _sequence.Skip(head.First);
        }
        else
        {
            RenumberInNextEpoch();
        }

        head.Fail(failure);
    }

    /// <summary>Safe only if no batch of the window was stored.</summary>
    private void RenumberInNextEpoch()
    {
        _sequence.BumpEpoch();
        _window.ForEach(static batch => batch.Renumber());
    }

    private Exception FailureOf(ProducerBatch batch, Exception cause) => batch.MayBeStored && cause is not RequestTimeoutException
        ? new OutcomeUnknownException($"PRODUCE {topic}: the request failed, but the batch may have been stored. {cause.Message}", cause)
        : cause;

    private void GiveUp(ProducerBatch head, Exception cause)
    {
        Exception failure = FailureOf(head, cause);
        if (context.Options.StopAtFailure)
        {
            Stop(failure);
            return;
        }

        _window.RemoveAt(0);
        head.Fail(failure);
        Renew(head.MayBeStored);
    }

    /// <summary>
    /// After a batch has timed out, fails all other entries whose delivery deadline has passed, without trying to send each. Batches that
    /// the broker may have stored have already been removed.
    /// </summary>
    private void GiveUpOthers(Exception cause, Func<long, bool> isOver)
    {
        while (_window.Count > 0 && isOver(_window[0].Deadline))
        {
            _window[0].Fail(cause);
            _window.RemoveAt(0);
        }

        lock (_gate)
        {
            while (_waiting.TryPeek(out ProducerItem? item) && isOver(item.Deadline))
            {
                context.Puts.Fail(_waiting.Dequeue(), cause);
            }
        }
    }

    /// <summary>
    /// Switches to a new producer ID. Batches that may be stored under the old ID are failed, because resending them could create
    /// duplicates. If the oldest batch was definitely not stored, no later batch was either, because the broker rejects sequence gaps.
    /// </summary>
    private void Renew(bool mayBeStored)
    {
        _sequence.Reset();
        foreach (ProducerBatch batch in _window.ToArray())
        {
            if (mayBeStored && batch.MayBeStored)
            {
                _ = _window.Remove(batch);
                batch.Fail(new OutcomeUnknownException(
                    $"PRODUCE {topic}: an earlier batch failed permanently. This batch may or may not have been stored."));
            }
            else
            {
                batch.Renumber();
            }
        }
    }

    private void Stop(Exception cause)
    {
        lock (_gate)
        {
            _stoppedBy = cause;
            End(cause);
        }
    }

    private void End(Exception cause)
    {
        lock (_gate)
        {
            foreach (ProducerBatch batch in _window)
            {
                batch.Fail(cause);
            }

            while (_waiting.TryDequeue(out ProducerItem? item))
            {
                context.Puts.Fail(item, cause);
            }

            _window.Clear();
            _isRunning = false;
        }
    }
}
