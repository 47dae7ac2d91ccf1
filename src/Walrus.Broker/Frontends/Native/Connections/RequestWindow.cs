using Walrus.Broker.Frontends.Native.Commands;

namespace Walrus.Broker.Frontends.Native.Connections;

/// <summary>
/// The bounded, ordered queue of one connection's in-flight requests. The read loop admits and adds requests while the write loop takes and
/// retires them. No method waits: the loops await <see cref="Progress"/> and <see cref="Added"/>.
/// </summary>
internal sealed class RequestWindow(WindowLimits limits)
{
    private const int RetainedQueueCapacity = 64;

    private readonly Lock _gate = new();
    private readonly TopicOrder _order = new();
    private Queue<PendingReply> _queue = new();
    private int _requests;
    private int _requestBytes;
    private int _cursorReads;
    private int _peak;
    private long _replyBytes;
    private int _entryBytesExpected = Math.Max(limits.EntryBytesMax, FrameLimits.ReplyBytesMin);
    private bool _isComplete;

    /// <summary>
    /// Wakes the read loop when a finished request frees capacity. The loop resumes on another thread, so the write loop can flush first.
    /// </summary>
    public WakeSignal Progress { get; } = new(runsWaiterInline: false);

    /// <summary>Wakes the write loop after requests are added. The loop resumes inline, which saves a thread hop per round trip.</summary>
    public WakeSignal Added { get; } = new(runsWaiterInline: true);

    /// <summary>The expected size of the next response with records, estimated from the last ones.</summary>
    public int RecordBytesExpected => Volatile.Read(ref _entryBytesExpected);

    /// <summary>The number of admitted requests whose responses have not been written or dropped yet.</summary>
    public int InFlight
    {
        get
        {
            lock (_gate)
            {
                return _requests;
            }
        }
    }

    /// <summary>
    /// Reserves capacity for a request. Returns false if the window is full or an earlier request conflicts; retry after
    /// <see cref="Progress"/>. An empty window admits a request of any size.
    /// </summary>
    public bool TryAdmit(in RequestCost cost)
    {
        lock (_gate)
        {
            if (_requests > 0 && !HasRoom(cost))
            {
                return false;
            }

            _requests++;
            _peak = Math.Max(_peak, _requests);
            _requestBytes += cost.RequestBytes;
            _cursorReads += cost.Effect == Effect.CursorRead ? 1 : 0;
            _order.Started(cost);
            return true;
        }
    }

    /// <summary>Enqueues an admitted request. The caller must raise <see cref="Added"/>, once for any number of requests.</summary>
    public void Add(ValueTask<Reply> reply, in RequestCost cost, long startedAt, MemoryLease? lease = null)
    {
        lock (_gate)
        {
            int reserved = cost.BringsEntries ? _entryBytesExpected : FrameLimits.ReplyBytesMin;
            if (reply.IsCompletedSuccessfully)
            {
                // The response is ready, so reserve its actual size. A pooled ValueTask can be read only once, so it is replaced.
                Reply known = reply.Result;
                reply = new ValueTask<Reply>(known);
                reserved = known.Bytes;
            }

            _replyBytes += reserved;
            _queue.Enqueue(new PendingReply(reply, cost, reserved, startedAt, lease));
        }
    }

    /// <summary>Dequeues the oldest request.</summary>
    public bool TryTake(out PendingReply pending)
    {
        lock (_gate)
        {
            return _queue.TryDequeue(out pending);
        }
    }

    /// <summary>Releases a request's capacity after its response of <paramref name="replyBytes"/> bytes was written or dropped.</summary>
    public void Retire(in PendingReply pending, int replyBytes)
    {
        lock (_gate)
        {
            _requests--;
            _requestBytes -= pending.RequestCost.RequestBytes;
            _replyBytes -= pending.ReplyBytesReserved;
            _order.Finished(pending.RequestCost);
            _cursorReads -= pending.RequestCost.Effect == Effect.CursorRead ? 1 : 0;
            if (pending.RequestCost.BringsEntries)
            {
                // Shrink the size estimate by at most half. Otherwise one small response would let many large reads start at once.
                _entryBytesExpected = Math.Max(Math.Max(replyBytes, _entryBytesExpected / 2), FrameLimits.ReplyBytesMin);
            }

            if (_requests == 0)
            {
                ShrinkQueue();
            }
        }

        Progress.Raise();
    }

    /// <summary>Signals that no more requests will be added.</summary>
    public void Complete()
    {
        lock (_gate)
        {
            _isComplete = true;
        }

        Added.Raise();
    }

    /// <summary>True when no more requests will be added and the queue is empty.</summary>
    public bool IsDrained
    {
        get
        {
            lock (_gate)
            {
                return _isComplete && _queue.Count == 0;
            }
        }
    }

    private bool HasRoom(in RequestCost cost)
    {
        return _requests < limits.RequestsMax
            && (long)_requestBytes + cost.RequestBytes <= limits.RequestBytesMax
            && (cost.Effect != Effect.CursorRead || _cursorReads < limits.CursorReadsMax)
            && _replyBytes + (cost.BringsEntries ? _entryBytesExpected : FrameLimits.ReplyBytesMin) <= limits.ReplyBytesMax
            && _order.MayStart(cost);
    }

    /// <summary>Releases an oversized queue after a burst, because a node can have thousands of connections.</summary>
    private void ShrinkQueue()
    {
        if (_queue.Capacity > RetainedQueueCapacity && _peak < _queue.Capacity / 4)
        {
            _queue = new Queue<PendingReply>();
        }

        _peak = 0;
    }
}
