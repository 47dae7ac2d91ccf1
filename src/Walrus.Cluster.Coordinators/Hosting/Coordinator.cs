using Walrus.Cluster.Queues;
using Walrus.Kafka;
using Walrus.Kafka.Coordination;

namespace Walrus.Cluster.Coordinators;

/// <summary>
/// Applies a request to a coordinator's in-memory state. Returns the response, or null if the request must wait for a later state change.
/// <paramref name="asker"/> identifies the request when that change produces its response.
/// </summary>
internal delegate IKafkaResponse? CoordinatorDecision<in TTable>(TTable table, TimeSpan now, CoordinatorEffects effects, object asker);

/// <summary>
/// The group or transaction coordinator for one partition of an internal topic. It keeps its state in a <typeparamref name="TTable"/> and
/// appends each change to the partition. A response is sent only after all earlier changes are committed. If an append fails, the
/// coordinator stops and its successor reloads the log.
/// </summary>
internal abstract class Coordinator<TTable> : ICoordinator<CoordinatorLog<TTable>>
    where TTable : class, ICoordinatorTable
{
    private readonly Lock _gate = new();
    private readonly OwnedSegment _segment;
    private readonly CoordinatorLog<TTable> _log;
    private readonly TimeProvider _time;
    private readonly ITimer _timer;
    private Task _stored = Task.CompletedTask;
    private long _changes;
    private int _inFlight;
    private bool _isBroken;
    private bool _isHandedOn;
    private bool _isOver;

    /// <summary>
    /// Starts from the state in <paramref name="log"/>. A snapshot of that state must already be committed in <paramref name="segment"/>.
    /// The expiry timer starts with the first <see cref="Update"/>.
    /// </summary>
    protected Coordinator(OwnedSegment segment, CoordinatorLog<TTable> log, TimeProvider time)
    {
        _segment = segment;
        _log = log;
        _time = time;
        _timer = time.CreateTimer(
            static state => ((Coordinator<TTable>)state!).Update(static (table, now, effects) => table.Advance(now, effects)),
            this,
            Timeout.InfiniteTimeSpan,
            Timeout.InfiniteTimeSpan);
    }

    /// <summary>The segment that this coordinator writes.</summary>
    public OwnedSegment Segment => _segment;

    /// <inheritdoc/>
    public bool IsBroken
    {
        get
        {
            lock (_gate)
            {
                return _isBroken;
            }
        }
    }

    /// <inheritdoc cref="ICoordinatorTable.Bytes"/>
    public long Bytes => _log.Table.Bytes;

    /// <inheritdoc cref="ICoordinatorTable.TransientBytes"/>
    public long TransientBytes => _log.Table.TransientBytes;

    private TimeSpan Now => _time.GetElapsedTime(0);

    /// <summary>
    /// Applies a request and returns its response once the changes are committed. Returns null if the coordinator stops first.
    /// </summary>
    public Task<IKafkaResponse?> AskAsync(CoordinatorDecision<TTable> decide)
    {
        TaskCompletionSource<IKafkaResponse?> asker = new(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_gate)
        {
            if (_isOver)
            {
                return Task.FromResult<IKafkaResponse?>(null);
            }

            _log.Waiting.Add(asker);
            CoordinatorEffects effects = new();
            if (decide(_log.Table, Now, effects, asker) is { } response)
            {
                effects.Answer(asker, response);
            }

            Perform(effects);
        }

        return asker.Task;
    }

    /// <summary>Reads the table, including uncommitted changes. Returns null once the coordinator has stopped.</summary>
    public T? Read<T>(Func<TTable, TimeSpan, T> read)
        where T : class
    {
        lock (_gate)
        {
            return _isOver ? null : read(_log.Table, Now);
        }
    }

    /// <summary>Changes the table without a request. Does nothing once the coordinator has stopped.</summary>
    public void Update(Action<TTable, TimeSpan, CoordinatorEffects> change)
    {
        lock (_gate)
        {
            if (!_isOver)
            {
                CoordinatorEffects effects = new();
                change(_log.Table, Now, effects);
                Perform(effects);
            }
        }
    }

    /// <inheritdoc/>
    public CoordinatorLog<TTable>? TryTransferState(Offset end)
    {
        lock (_gate)
        {
            if (_isBroken || _inFlight > 0 || _segment.AcknowledgedEnd != end)
            {
                return null;
            }

            Stop();
            _isBroken = _isHandedOn = true;
            return _log;
        }
    }

    /// <summary>Removes the state of deleted topics. The coordinator's own timer expires idle state.</summary>
    public void Sweep()
    {
        if (_segment.FindNewDeletions() is { } metadata)
        {
            Update((_, _, _) => _log.RemoveDeletedTopics(metadata));
        }
    }

    /// <summary>Stops the coordinator. Pending requests get NOT_COORDINATOR, unless a local successor has taken over the state.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            Stop();
            if (!_isHandedOn)
            {
                _log.Abandon();
            }
        }

        _timer.Dispose();
    }

    /// <summary>
    /// Called under the lock for each appended record. <paramref name="stored"/> completes when the append has succeeded or failed.
    /// </summary>
    protected virtual void OnAppended(ICoordinatorRecord record, Task stored)
    {
    }

    /// <summary>Called once, under the lock, when the coordinator stops.</summary>
    protected abstract void OnStopping(TTable table, TimeSpan now);

    private void Stop()
    {
        if (!_isOver)
        {
            OnStopping(_log.Table, Now);
            _isOver = true;
        }
    }

    /// <summary>
    /// Carries out the effects of a state change. Must run under the lock, so that records are appended in the order of the changes.
    /// </summary>
    private void Perform(CoordinatorEffects effects)
    {
        if (effects.Records.Count > 0)
        {
            _log.Table.LogTime(Now, effects);
        }

        foreach (ICoordinatorRecord record in effects.Records)
        {
            _inFlight++;
            byte[] entry = new CoordinatorEnvelope(CoordinatorEntryKind.Change, _segment.Number, ++_changes, record.Encode()).Encode();
            _stored = StoreAsync(_stored, _segment.AppendAsync(entry));
            OnAppended(record, _stored);
        }

        foreach ((object asker, IKafkaResponse response) in effects.Answers)
        {
            TaskCompletionSource<IKafkaResponse?> request = (TaskCompletionSource<IKafkaResponse?>)asker;
            _log.Waiting.Remove(request);
            _ = RespondAsync(_stored, request, response);
        }

        Schedule();
    }

    private void Schedule()
    {
        if (!_isOver && _log.Table.NextDeadline is { } due)
        {
            TimeSpan left = due - Now;
            _timer.Change(left > TimeSpan.Zero ? left : TimeSpan.Zero, Timeout.InfiniteTimeSpan);
        }
    }

    private async Task StoreAsync(Task before, ValueTask<AppendOutcome> append)
    {
        await before;
        bool isHere = false;
        try
        {
            AppendOutcome outcome = await append;
            isHere = _segment.TryAcknowledge(outcome);
        }
        finally
        {
            lock (_gate)
            {
                _inFlight--;
                _isBroken |= !isHere;
            }

            if (!isHere)
            {
                Dispose();
            }
        }
    }

    private async Task RespondAsync(Task stored, TaskCompletionSource<IKafkaResponse?> asker, IKafkaResponse response)
    {
        await stored.Quietly();
        lock (_gate)
        {
            asker.TrySetResult(_isBroken && !_isHandedOn ? null : response);
        }
    }
}
