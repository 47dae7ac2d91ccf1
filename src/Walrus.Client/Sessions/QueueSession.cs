using Microsoft.Extensions.Logging;

namespace Walrus.Client;

/// <summary>
/// One consumer's use of a queue. It receives records, decides when each may start, renews their locks and sends their outcomes. Each
/// record from <see cref="NextAsync"/> must be passed to <see cref="Finish"/> before disposal. Thread-safe.
/// </summary>
internal sealed class QueueSession : IAsyncDisposable
{
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(5);

    private readonly Turns _turns = new();
    private readonly WalrusClient _client;
    private readonly ConsumerSettings _settings;
    private readonly ILogger _log;
    private readonly CancellationTokenSource _stopping;
    private readonly CancellationTokenSource _closed;
    private readonly HeldRecords _held;
    private readonly FinishedRecords _finished;
    private readonly LockRequests _requests;
    private readonly FailedDeliveries _failed;
    private readonly OutcomeSender _outcomes;
    private readonly RecordReceiver _receiver;
    private readonly Task _receiving;
    private readonly List<Task> _timers = [];
    private Task _renewingEarly = Task.CompletedTask;
    private bool _hasPollFailed;
    private bool _areSuspectsBlocked;

    public QueueSession(WalrusClient client, ConsumerSettings settings, ILogger log, CancellationToken stopping)
    {
        _client = client;
        _settings = settings;
        _log = log;
        _stopping = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        _closed = new(Timeout.InfiniteTimeSpan, client.Time);
        Faults = new(settings, log, _stopping);
        _held = new(settings.Concurrency, settings.MaxPrefetch, client.Isolation);
        _finished = new(settings.LockDuration, client.Time);
        _requests = new(client, settings, log, _closed.Token);
        _failed = new(client, settings, log);
        _outcomes = new(_held, _finished, _requests, Faults, client.Time);
        _receiver = new(client, settings, _held, _outcomes);
        _receiving = ReceiveAsync();
        _timers.Add(RepeatAsync(settings.LockDuration / 3, RenewAsync));
        Repeat(settings.LockDuration / 6, CancelUnlocked);
        Repeat(RecordReceiver.CheckInterval, _receiver.ReturnStale);
    }

    public SessionFaults Faults { get; }

    /// <summary>Calls <paramref name="check"/> periodically until the session has closed. Not thread-safe.</summary>
    public void Repeat(TimeSpan interval, Action check) => _timers.Add(RepeatAsync(interval, () =>
    {
        check();
        return Task.CompletedTask;
    }));

    /// <summary>Returns the next record for the application.</summary>
    /// <exception cref="OperationCanceledException">The session is stopping, perhaps because it has <see cref="Faults"/>.</exception>
    public async ValueTask<HeldRecord> NextAsync()
    {
        while (true)
        {
            _stopping.Token.ThrowIfCancellationRequested();
            if (await _receiver.ReadAsync().ConfigureAwait(false) is not { } record)
            {
                throw new OperationCanceledException(_stopping.Token);
            }

            DeliveryOutcome? outcome = DeliveryOutcome.Cancel;
            try
            {
                outcome = await AdmitAsync(record).ConfigureAwait(false);
            }
            finally
            {
                if (outcome is { } withoutHandler)
                {
                    Skip(record, withoutHandler);
                }
            }

            if (outcome is null)
            {
                record.StartedAt = _client.Time.GetTimestamp();
                return record;
            }
        }
    }

    /// <summary>Sends a record's outcome. A record without one returns to the queue.</summary>
    public void Finish(HeldRecord record)
    {
        _held.Observe(_client.Time.GetElapsedTime(record.StartedAt));
        HandlerResult result = record.Decision.Made ?? new(DeliveryOutcome.Cancel);
        if (result.Outcome == DeliveryOutcome.Accept)
        {
            Accept(record);
        }
        else if (result.Outcome == DeliveryOutcome.Cancel)
        {
            _outcomes.Return([record]);
        }
        else
        {
            Fail(record, result);
        }

        record.Turn?.Dispose();
    }

    /// <summary>Sends the remaining outcomes and releases the prefetched records. Gives up after 5 seconds without progress.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync().ConfigureAwait(false);
        _closed.CancelAfter(CloseTimeout);
        await _receiving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _outcomes.CompleteAsync(() => _closed.CancelAfter(CloseTimeout)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _closed.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll([.. _timers, _renewingEarly]).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stopping.Dispose();
        _closed.Dispose();
    }

    /// <summary>Waits until a record may start. Returns null if its handler must run, and otherwise its outcome.</summary>
    private async ValueTask<DeliveryOutcome?> AdmitAsync(HeldRecord record)
    {
        Delivery delivery = record.Delivery;
        if (delivery.Data.FindHeader(RetriedRecords.OnlyGroupHeader) is { } only && only != _settings.Group)
        {
            return DeliveryOutcome.Accept;
        }

        // The broker keeps each key's order, but forgets a running handler whose lock has ended.
        record.Turn = _turns.Join(record.LineOf(_settings.OrdersByKey));
        await record.Turn.Ready.WaitAsync(_stopping.Token).ConfigureAwait(false);
        if (_finished.IsRedelivery(delivery))
        {
            return DeliveryOutcome.Accept;
        }

        bool mayStart = record.IsSuspect ? await TryIsolateAsync(record).ConfigureAwait(false) : !_client.Isolation.IsClosed;
        return mayStart && _held.IsLocked(record) && !_stopping.IsCancellationRequested ? null : DeliveryOutcome.Cancel;
    }

    /// <summary>Returns false if the suspect must return to the queue, where another consumer can take it.</summary>
    private async Task<bool> TryIsolateAsync(HeldRecord record)
    {
        Delivery delivery = record.Delivery;
        record.Isolation =
            await _client.Isolation.TryIsolateAsync(_settings.LockDuration, _client.Time, _stopping.Token).ConfigureAwait(false);
        bool wasBlocked = Interlocked.Exchange(ref _areSuspectsBlocked, record.Isolation is null);
        if (record.Isolation is null)
        {
            if (!wasBlocked)
            {
                _log.CannotRunAlone(delivery.Topic, delivery.Group, delivery.Partition, delivery.Offset);
            }

            return false;
        }

        _log.RunsAlone(delivery.Topic, delivery.Group, delivery.Partition, delivery.Offset);
        return await _requests.TryRunAloneAsync(record).WaitAsync(_stopping.Token).ConfigureAwait(false);
    }

    private void Skip(HeldRecord record, DeliveryOutcome outcome)
    {
        switch (outcome)
        {
            case DeliveryOutcome.Accept:
                Accept(record);
                break;
            case DeliveryOutcome.Cancel:
                _outcomes.Return([record]);
                break;
            default:
                Fail(record, new(outcome));
                break;
        }

        record.Turn?.Dispose();
    }

    private void Accept(HeldRecord record)
    {
        // A redelivery may come from a crash of this application, and the next crash must not take another of its attempts.
        bool mayCrash = record.Delivery.Count > 1 || record.IsSuspect;
        _outcomes.Accept(record, isAwaited: !_settings.IsKnownUnordered || mayCrash || _held.IsCrowded);
    }

    private void Fail(HeldRecord record, HandlerResult result) => _outcomes.Fail(record, () => _failed.EndAsync(record.Delivery, result));

    private async Task ReceiveAsync()
    {
        try
        {
            // The buffered records return at once, without waiting for the poll in flight.
            using CancellationTokenRegistration returning = _stopping.Token.Register(_receiver.ReturnAll);
            await Faults.RunAsync(() => _receiver.RunAsync(OnPolled, _stopping.Token)).ConfigureAwait(false);
        }
        finally
        {
            _receiver.Close();
        }
    }

    private void OnPolled(WalrusException? failure)
    {
        Faults.ReportPoll(failure);
        if (failure is null)
        {
            _finished.Expire();
        }

        // A restart of the broker has ended all locks, and the handlers should learn that before another instance has got far.
        if (failure is null && _hasPollFailed && _renewingEarly.IsCompleted)
        {
            _renewingEarly = Faults.RunAsync(RenewAsync);
        }

        _hasPollFailed = failure is not null;
    }

    private async Task RenewAsync()
    {
        await _held.RenewAsync(_requests.RenewAsync).ConfigureAwait(false);
        CancelUnlocked();
    }

    private void CancelUnlocked()
    {
        foreach (HeldRecord record in _held.FindUnlocked(_client.Time, _settings.LockDuration))
        {
            if (record is { StartedAt: not 0, Decision.Made: null })
            {
                _log.LockLost(_settings.Topic, _settings.Group, record.Delivery.Partition, record.Delivery.Offset);
            }

            _ = record.CancelAsync(_log);
        }
    }

    private async Task RepeatAsync(TimeSpan interval, Func<Task> step)
    {
        using PeriodicTimer timer = new(interval, _client.Time);
        using CancellationTokenRegistration ending = _closed.Token.Register(timer.Dispose);
        while (await timer.WaitForNextTickAsync(CancellationToken.None).ConfigureAwait(false))
        {
            await Faults.RunAsync(step).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
