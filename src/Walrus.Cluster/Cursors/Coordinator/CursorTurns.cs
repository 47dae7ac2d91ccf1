namespace Walrus.Cluster;

/// <summary>The calls that wait for their turn at one cursor, in order of arrival, and whether a loop is serving them.</summary>
internal sealed class CursorTurns(TimeProvider time)
{
    private readonly Lock _gate = new();
    private readonly Queue<CursorTurn> _waiting = [];
    private long _touchedAt = time.GetTimestamp();
    private bool _isServed;
    private bool _isClosed;

    /// <summary>Completes when every move so far has ended and its calls are answered. Set by the serving loop alone.</summary>
    public Task Answered { get; set; } = Task.CompletedTask;

    /// <summary>
    /// Takes a call in; false when this is closed. <paramref name="begins"/> is true when the caller has to serve from now on, because no loop is running.
    /// </summary>
    public bool TryAdd(CursorTurn turn, out bool begins)
    {
        begins = false;
        lock (_gate)
        {
            if (_isClosed)
            {
                return false;
            }

            _touchedAt = time.GetTimestamp();
            if (_waiting.Count < Limits.CursorTurnsMax)
            {
                _waiting.Enqueue(turn);
                begins = !_isServed;
                _isServed = true;
                return true;
            }
        }

        turn.Complete(CursorAnswer.Unmoved($"{Limits.CursorTurnsMax} calls are already waiting for the cursor"));
        return true;
    }

    /// <summary>The first call, without removing it. Null when none waits: the serving loop has then ended.</summary>
    public CursorTurn? Peek()
    {
        lock (_gate)
        {
            _isServed = _waiting.TryPeek(out CursorTurn? turn);
            return turn;
        }
    }

    /// <summary>How many calls for entries are first in the queue.</summary>
    public int CountNext()
    {
        lock (_gate)
        {
            return _waiting.TakeWhile(static turn => turn.Question.Verb == CursorVerb.Next).Count();
        }
    }

    /// <summary>Takes up to <paramref name="max"/> calls for entries out that are first in the queue; abandoned ones are dropped.</summary>
    public List<CursorTurn> TakeNext(int max) => Take(max, isNext: true);

    /// <summary>Takes the first out if it is another call; null when it was abandoned.</summary>
    public CursorTurn? TakeOther() => Take(1, isNext: false) is [CursorTurn turn] ? turn : null;

    /// <summary>Takes nothing any more, if nothing is under way and there was no call for <see cref="Limits.CursorIdleMax"/>.</summary>
    public bool TryCloseIdle()
    {
        lock (_gate)
        {
            _isClosed |= !_isServed && Answered.IsCompleted && time.GetElapsedTime(_touchedAt) >= Limits.CursorIdleMax;
            return _isClosed;
        }
    }

    /// <summary>Takes nothing any more; waiting calls are told that nothing was moved.</summary>
    public void Close(string reason)
    {
        lock (_gate)
        {
            _isClosed = true;
            _isServed = false;
            while (_waiting.TryDequeue(out CursorTurn? turn))
            {
                turn.Complete(CursorAnswer.Unmoved(reason));
            }
        }
    }

    private List<CursorTurn> Take(int max, bool isNext)
    {
        List<CursorTurn> taken = [];
        lock (_gate)
        {
            while (taken.Count < max && _waiting.TryPeek(out CursorTurn? turn) && (turn.Question.Verb == CursorVerb.Next) == isNext)
            {
                _waiting.Dequeue();
                if (turn.TryBegin())
                {
                    taken.Add(turn);
                }
                else
                {
                    turn.Complete(CursorAnswer.Unmoved("the caller stopped waiting"));
                }
            }
        }

        return taken;
    }
}
