namespace Walrus.Cluster;

/// <summary>
/// What a group writes to the log, and what is answered once that is acknowledged: in order, so that nothing is told that rests on something that may still
/// fail. Taken in under the lock of the group and carried out without it, because an append runs what others do next. Thread-safe.
/// </summary>
internal sealed class GroupMoves(CursorOwnership owner, GroupKey key)
{
    private readonly Lock _gate = new();
    private readonly Queue<Move> _waiting = [];
    private readonly List<Move> _untold = [];
    private Task _finishing = Task.CompletedTask;
    private bool _isServed;
    private bool _hasUnwritten; // For good: no record is taken once the owner is one no longer.

    /// <summary>True when everything is acknowledged and answered.</summary>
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
    /// Writes a record, and answers <paramref name="turn"/> when it holds. As long as the log does not take it, it is tried again; when the owner is one no
    /// longer, nothing was done.
    /// </summary>
    public void Write(CursorRecord record, GroupTurn? turn, GroupAnswer answer) => Add(new Move(record, turn, answer));

    /// <summary>Answers when everything before holds.</summary>
    public void Answer(GroupTurn turn, GroupAnswer answer) => Add(new Move(null, turn, answer));

    /// <summary>When the owner is one no longer: the calls that it took and will not confirm, with the answers that they were to get.</summary>
    public (GroupQuestion Question, GroupAnswer Answer)[] Untold()
    {
        lock (_gate)
        {
            return [.. _untold.Concat(_waiting).Where(static move => move.Turn is not null).Select(static move => (move.Turn!.Question, move.Answer))];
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
    }

    private async Task ServeAsync()
    {
        // The caller that added the first move holds the group's lock.
        await Task.Yield();
        while (TryNext(out Move move))
        {
            Task<AppendOutcome>? append = move.Record is null ? null : await AppendAsync(move.Record);
            _hasUnwritten |= move.Record is not null && append is null;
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

    /// <summary>Null when the owner is one no longer, and nothing was appended.</summary>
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
                return Task.FromException<AppendOutcome>(e); // It ends as one that failed later does.
            }

            await Task.Delay(Limits.RoutePauseMin, owner.Parts.Time, CancellationToken.None);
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
            owner.Parts.Log.GroupDied(key, e);
            outcome = new AppendOutcome(AppendFate.Unknown);
        }

        await before;
        bool holds = owner.Finish(move.Record!, outcome);
        move.Turn?.Complete(holds ? move.Answer : GroupAnswer.Unknown(outcome.Failure is { } failure
            ? $"the group's record failed: {failure.Message}"
            : "the group's record was not acknowledged; it may be stored"));
    }

    /// <summary>
    /// A move without a record is answered as it is, provided the moves before it hold. A move that was not written does not hold, although the group already
    /// counts it as done: a repeated acknowledgement must not be confirmed by it.
    /// </summary>
    private async Task AnswerAsync(Move move, Task before)
    {
        bool holds = !_hasUnwritten;
        bool isConfirmed = !holds || !NeedsConfirmation(move) || await owner.IsStillOwnerAsync();
        await before;
        move.Turn?.Complete(!holds || owner.IsBroken ? GroupAnswer.Changing : isConfirmed ? move.Answer : GroupAnswer.Unconfirmed);
    }

    /// <summary>
    /// A response from memory is stale if this owner has been replaced without knowing it. Deliveries were confirmed when they were
    /// selected. RELEASE is correct either way, because a new owner delivers all unacknowledged entries again.
    /// </summary>
    private static bool NeedsConfirmation(in Move move) =>
        move is { Turn.Question.Verb: not GroupVerb.Release, Answer: { Deliveries.IsEmpty: true, Fate: not CursorFate.Unavailable } };

    /// <summary>Something to write, to answer, or both.</summary>
    private readonly record struct Move(CursorRecord? Record, GroupTurn? Turn, GroupAnswer Answer);
}
