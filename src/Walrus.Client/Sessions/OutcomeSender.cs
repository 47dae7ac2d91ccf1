using System.Collections.Concurrent;
using System.Threading.Channels;

namespace Walrus.Client;

/// <summary>
/// Sends the outcomes of a session's records in the background, so that no worker waits for the broker. Accepts go in batches, when
/// <see cref="AcceptLinger"/> decides. Each record leaves <see cref="HeldRecords"/> afterwards, which therefore bounds this work.
/// Thread-safe.
/// </summary>
internal sealed class OutcomeSender
{
    private readonly Lock _gate = new();
    private readonly AcceptLinger _linger = new();
    private readonly Channel<HeldRecord> _accepted = Channel.CreateUnbounded<HeldRecord>(new() { SingleReader = true });
    private readonly ConcurrentDictionary<Task, bool> _sending = [];
    private readonly HeldRecords _held;
    private readonly FinishedRecords _finished;
    private readonly LockRequests _requests;
    private readonly SessionFaults _faults;
    private readonly TimeProvider _time;
    private readonly long _startedAt;
    private readonly Task _accepting;
    private TaskCompletionSource? _delayEnded;
    private volatile Action? _settled;
    private bool _isComplete;

    public OutcomeSender(HeldRecords held, FinishedRecords finished, LockRequests requests, SessionFaults faults, TimeProvider time)
    {
        _held = held;
        _finished = finished;
        _requests = requests;
        _faults = faults;
        _time = time;
        _startedAt = time.GetTimestamp();
        _accepting = SendAcceptsAsync();
    }

    private TimeSpan Now => _time.GetElapsedTime(_startedAt);

    /// <summary>Sends an accept. Unless it is awaited, it may wait for further ones.</summary>
    public void Accept(HeldRecord record, bool isAwaited)
    {
        _finished.Add(record.Delivery);
        lock (_gate)
        {
            _linger.Add(Now, isAwaited);
            _accepted.Writer.TryWrite(record);
            if (_linger.IsUrgent)
            {
                _delayEnded?.TrySetResult();
            }
        }
    }

    /// <inheritdoc cref="AcceptLinger.OnReceived"/>
    public void OnReceived()
    {
        lock (_gate)
        {
            _linger.OnReceived();
        }
    }

    /// <summary>Releases records without counting their attempts.</summary>
    public void Return(List<HeldRecord> records)
    {
        if (records.Count > 0)
        {
            Track(SettleAsync(records, () => _requests.ReturnAsync(records)));
        }
    }

    /// <summary>Sends the request that releases or rejects a record.</summary>
    public void Fail(HeldRecord record, Func<Task> end) => Track(SettleAsync([record], async () =>
    {
        await _held.StopRenewingAsync(record).ConfigureAwait(false);
        await _requests.SendAsync(end).ConfigureAwait(false);
    }));

    /// <summary>Completes when every outcome has been sent or has failed. No further outcome may follow.</summary>
    /// <param name="settled">Is called after each outcome or batch of them.</param>
    public Task CompleteAsync(Action settled)
    {
        _settled = settled;
        lock (_gate)
        {
            _isComplete = true;
            _delayEnded?.TrySetResult();
        }

        _accepted.Writer.Complete();
        return Task.WhenAll([_accepting, .. _sending.Keys]);
    }

    private async Task SendAcceptsAsync()
    {
        while (await _accepted.Reader.WaitToReadAsync(CancellationToken.None).ConfigureAwait(false))
        {
            await LingerAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            List<HeldRecord> batch = TakeBatch();
            await SettleAsync(batch, () => AcceptAsync(batch)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private Task LingerAsync()
    {
        lock (_gate)
        {
            TimeSpan delay = _linger.DelayAt(Now);
            if (delay == TimeSpan.Zero || _isComplete)
            {
                return Task.CompletedTask;
            }

            _delayEnded = new(TaskCreationOptions.RunContinuationsAsynchronously);
            return _delayEnded.Task.WaitAsync(delay, _time, CancellationToken.None);
        }
    }

    private List<HeldRecord> TakeBatch()
    {
        List<HeldRecord> batch = [];
        lock (_gate)
        {
            while (_accepted.Reader.TryRead(out HeldRecord? record))
            {
                batch.Add(record);
            }

            _linger.OnSent(Now);
            _delayEnded = null;
        }

        return batch;
    }

    private async Task AcceptAsync(List<HeldRecord> batch)
    {
        HashSet<HeldRecord> unconfirmed = await _requests.AcceptAsync(batch).ConfigureAwait(false);
        _finished.Settle(batch, unconfirmed);
    }

    private async Task SettleAsync(List<HeldRecord> records, Func<Task> send)
    {
        try
        {
            await _faults.RunAsync(send).ConfigureAwait(false);
        }
        finally
        {
            _held.Remove(records);
            _settled?.Invoke();
        }
    }

    private void Track(Task sending)
    {
        _sending[sending] = true;
        _ = sending.ContinueWith(
            done => _sending.TryRemove(done, out _), CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default);
    }
}
