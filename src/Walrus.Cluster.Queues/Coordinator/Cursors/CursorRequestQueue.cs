namespace Walrus.Cluster.Queues;

/// <summary>The FIFO request queue of one cursor. Also tracks whether the loop that serves these requests is running.</summary>
internal sealed class CursorRequestQueue(TimeProvider time)
{
    /// <summary>Maximum queued requests per cursor.</summary>
    public const int TurnsMax = 16_384;

    private readonly Lock _gate = new();
    private readonly Queue<QueuedCursorRequest> _waiting = [];
    private long _touchedAt = time.GetTimestamp();
    private bool _isServed;
    private bool _isClosed;

    /// <summary>
    /// Completes once every request whose position update is in flight has received its response. Set only by the loop that serves the
    /// queue.
    /// </summary>
    public Task Answered { get; set; } = Task.CompletedTask;

    /// <summary>
    /// Queues a request, or returns false if the queue is closed. If <paramref name="begins"/> is true, no loop is serving the queue and
    /// the caller must start one.
    /// </summary>
    public bool TryAdd(QueuedCursorRequest turn, out bool begins)
    {
        begins = false;
        lock (_gate)
        {
            if (_isClosed)
            {
                return false;
            }

            _touchedAt = time.GetTimestamp();
            if (_waiting.Count < TurnsMax)
            {
                _waiting.Enqueue(turn);
                begins = !_isServed;
                _isServed = true;
                return true;
            }
        }

        turn.Complete(
            CursorRpcResponse.Unmoved($"too many concurrent reads: {TurnsMax} requests are already waiting for the cursor"));
        return true;
    }

    /// <summary>Returns the first request. If there is none, returns null and marks the serving loop as stopped.</summary>
    public QueuedCursorRequest? Peek()
    {
        lock (_gate)
        {
            _isServed = _waiting.TryPeek(out QueuedCursorRequest? turn);
            return turn;
        }
    }

    /// <summary>Counts the consecutive read requests at the head of the queue.</summary>
    public int CountNext()
    {
        lock (_gate)
        {
            return _waiting.TakeWhile(static turn => turn.Question.Verb == CursorVerb.Next).Count();
        }
    }

    /// <summary>Dequeues up to <paramref name="max"/> consecutive read requests, dropping cancelled requests.</summary>
    public List<QueuedCursorRequest> TakeNext(int max) => Take(max, isNext: true);

    /// <summary>Dequeues a seek or position request. Returns null if it was cancelled.</summary>
    public QueuedCursorRequest? TakeOther() => Take(1, isNext: false) is [QueuedCursorRequest turn] ? turn : null;

    /// <summary>Closes the queue if it has been idle for <see cref="CoordinatorLimits.IdleMax"/>.</summary>
    public bool TryCloseIdle()
    {
        lock (_gate)
        {
            _isClosed |= !_isServed && Answered.IsCompleted && time.GetElapsedTime(_touchedAt) >= CoordinatorLimits.IdleMax;
            return _isClosed;
        }
    }

    /// <summary>Closes the queue and fails waiting requests with a retriable error.</summary>
    public void Close(string reason)
    {
        lock (_gate)
        {
            _isClosed = true;
            _isServed = false;
            while (_waiting.TryDequeue(out QueuedCursorRequest? turn))
            {
                turn.Complete(CursorRpcResponse.Unmoved(reason));
            }
        }
    }

    private List<QueuedCursorRequest> Take(int max, bool isNext)
    {
        List<QueuedCursorRequest> taken = [];
        lock (_gate)
        {
            while (taken.Count < max
                && _waiting.TryPeek(out QueuedCursorRequest? turn)
                && (turn.Question.Verb == CursorVerb.Next) == isNext)
            {
                _waiting.Dequeue();
                if (turn.TryBegin())
                {
                    taken.Add(turn);
                }
                else
                {
                    turn.Complete(CursorRpcResponse.Unmoved("the caller stopped waiting"));
                }
            }
        }

        return taken;
    }
}
