namespace Walrus.Cluster.Queues;

/// <summary>
/// Orders a group's log writes and responses, so that no response depends on an uncommitted write. Items are queued under the group's lock,
/// but processed outside it, because an append can run continuations synchronously. Thread-safe.
/// </summary>
internal sealed class QueueWriter(CursorCoordinator owner, QueueKey key)
{
    private readonly Lock _gate = new();
    private readonly Queue<Move> _waiting = [];
    private readonly List<Move> _untold = [];
    private readonly WakeSignal _start = new();
    private Task _finishing = Task.CompletedTask;
    private bool _isServed;
    private bool _hasUnwritten; // Never reset: a stopped coordinator writes nothing more.

    /// <summary>True if no write or response is pending.</summary>
    public bool HasSettled
    {
        get
        {
            lock (_gate)
            {
                return !_isServed && _finishing.IsCompleted;
            }
        }
    }

    /// <summary>
    /// Writes a record and completes <paramref name="turn"/> once it commits. Rejected appends are retried until the coordinator stops.
    /// </summary>
    public void Write(CursorRecord record, PendingQueueRequest? turn, QueueRpcResponse response) => Add(new Move(record, turn, response));

    /// <summary>Sends a response after all earlier writes have committed.</summary>
    public void Answer(PendingQueueRequest turn, QueueRpcResponse response) => Add(new Move(null, turn, response));

    /// <summary>After the coordinator stops, returns the accepted requests whose prepared responses will never be sent.</summary>
    public (QueueRpcRequest Question, QueueRpcResponse Answer)[] Untold()
    {
        lock (_gate)
        {
            return
            [
                .. _untold.Concat(_waiting).Where(static move => move.Turn is not null)
                .Select(static move => (move.Turn!.Question, move.Answer)),
            ];
        }
    }

    private void Add(in Move move)
    {
        lock (_gate)
        {
            _waiting.Enqueue(move);
            if (_isServed)
            {
                return;
            }

            _isServed = true;
        }

        _ = ServeAsync();
        _start.Raise();
    }

    private async Task ServeAsync()
    {
        // The caller holds the group's lock. The signal resumes this method after it, and wakes no thread during a run.
        await _start.WaitAsync();
        while (TryNext(out Move move))
        {
            Task<AppendOutcome>? append = null;
            if (move.Record is not null)
            {
                append = await AppendAsync(move.Record);
                if (append is null)
                {
                    _hasUnwritten = true;
                }
            }

            lock (_gate)
            {
                _ = _waiting.Dequeue();
                if (_hasUnwritten)
                {
                    _untold.Add(move);
                }
            }

            _finishing = append is null ? AnswerAsync(move, _finishing) : FinishAsync(append, move, _finishing);
        }
    }

    private bool TryNext(out Move move)
    {
        lock (_gate)
        {
            _isServed = _waiting.TryPeek(out move);
            return _isServed;
        }
    }

    /// <summary>Starts an append. Returns null if the coordinator stops first.</summary>
    private async Task<Task<AppendOutcome>?> AppendAsync(CursorRecord record)
    {
        byte[] bytes = CursorRecordCodec.Encode(record);
        while (!owner.IsOver)
        {
            try
            {
                if (owner.AppendAsync(bytes).IsTaken(out ValueTask<AppendOutcome> append, out _))
                {
                    owner.Started();
                    return append.AsTask();
                }
            }
            catch (Exception e)
            {
                owner.Started();
                return Task.FromException<AppendOutcome>(e); // Handled like an asynchronous failure.
            }

            await Task.Delay(ClusterTimeouts.RoutePauseMin, owner.Context.Time, CancellationToken.None);
        }

        return null;
    }

    private async Task FinishAsync(Task<AppendOutcome> append, Move move, Task before)
    {
        AppendOutcome outcome;
        try
        {
            outcome = await append;
        }
        catch (Exception e)
        {
            owner.Context.Log.GroupDied(key, e);
            outcome = new AppendOutcome(AppendStatus.Unknown);
        }

        await before;
        bool holds = owner.Finish(move.Record!, outcome);
        move.Turn?.Complete(holds ? move.Answer : QueueRpcResponse.Unknown(outcome.Failure is { } failure
            ? $"writing the group's state failed: {failure.Message}"
            : "the group's state update was not acknowledged; it may still have been stored"));
    }

    /// <summary>
    /// Sends a response that needs no log write of its own. If an earlier write of the group was never appended, sends a retriable error
    /// instead. The in-memory state includes that write, so the response could confirm an acknowledgement that is not stored.
    /// </summary>
    private async Task AnswerAsync(Move move, Task before)
    {
        bool holds = !_hasUnwritten;
        bool isConfirmed = !holds || !NeedsConfirmation(move) || await owner.IsStillOwnerAsync();
        await before;
        move.Turn?.Complete(
            !holds || owner.IsBroken ? QueueRpcResponse.Changing : isConfirmed ? move.Answer : QueueRpcResponse.Unconfirmed);
    }

    /// <summary>
    /// True if a quorum must confirm that this node is still the coordinator before the response is sent, because a replaced coordinator's
    /// memory is stale. Deliveries need no check here: leadership was confirmed when their records were selected. RELEASE needs none,
    /// because a new coordinator redelivers all unacknowledged records.
    /// </summary>
    private static bool NeedsConfirmation(in Move move) =>
        move is { Turn.Question.Verb: not QueueVerb.Release, Answer: { Deliveries.IsEmpty: true, Status: not CursorStatus.Unavailable } };

    /// <summary>A record to write, a response to send, or both.</summary>
    private readonly record struct Move(CursorRecord? Record, PendingQueueRequest? Turn, QueueRpcResponse Answer);
}
