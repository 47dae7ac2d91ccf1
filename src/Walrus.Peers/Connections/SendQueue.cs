namespace Walrus.Peers;

/// <summary>
/// A connection's bounded FIFO of outgoing frames, with many producers and one consumer. Frames are encoded on enqueue, so senders can
/// reuse their payloads. Does not allocate in steady state.
/// </summary>
internal sealed class SendQueue(int framesMax, long bytesMax)
{
    /// <summary>Maximum senders blocked on a full send queue.</summary>
    public const int WaitersMax = 4_096;

    /// <summary>Send buffers pooled per peer connection.</summary>
    public const int ChunksKept = 4;

    private readonly Lock _gate = new();
    private readonly QueueAccount _account = new(framesMax, bytesMax);
    private readonly Queue<SendChunk> _chunks = new();
    private readonly Stack<SendChunk> _spare = new();
    private readonly Queue<(FrameHeader Header, PeerPayload Payload, TaskCompletionSource<SendOutcome> Done)> _waiters = new();
    private SendChunk? _tail; // The chunk that new frames are appended to.
    private bool _isFinishing;
    private bool _isClosed;

    public WakeSignal Ready { get; } = new();

    /// <summary>True when the queue is closed or drained, and the writer can stop.</summary>
    public bool IsOver
    {
        get
        {
            lock (_gate)
            {
                return _isClosed || (_isFinishing && _account.Items == 0 && _waiters.Count == 0);
            }
        }
    }

    /// <summary>The number of frames that are queued or being written.</summary>
    public int Frames => _account.Items;

    /// <summary>
    /// Queues a frame if there is capacity. <paramref name="isForced"/> bypasses the limit, for frames whose number is limited elsewhere.
    /// </summary>
    public SendOutcome TryAdd(in FrameHeader header, in PeerPayload payload, bool isForced = false)
    {
        lock (_gate)
        {
            if (_isClosed || _isFinishing)
            {
                return SendOutcome.LinkDown;
            }

            int bytes = FrameCodec.HeaderBytes + payload.Length;
            if (isForced)
            {
                _account.Force(bytes);
            }
            else if (_waiters.Count > 0 || !_account.TryTake(bytes))
            {
                return SendOutcome.QueueFull;
            }

            Append(header, payload);
        }

        Ready.Raise();
        return SendOutcome.Queued;
    }

    /// <summary>
    /// Queues a frame, waiting for capacity in FIFO order. The payload must not change until the task completes. Returns
    /// <see cref="SendOutcome.QueueFull"/> only if <see cref="WaitersMax"/> senders are waiting. A cancelled frame is not
    /// sent.
    /// </summary>
    public ValueTask<SendOutcome> AddAsync(in FrameHeader header, in PeerPayload payload, CancellationToken cancellationToken)
    {
        if (cancellationToken.IsCancellationRequested)
        {
            return ValueTask.FromCanceled<SendOutcome>(cancellationToken);
        }

        SendOutcome outcome = TryAdd(header, payload);
        return outcome == SendOutcome.QueueFull ? WaitAsync(header, payload, cancellationToken) : new ValueTask<SendOutcome>(outcome);
    }

    /// <summary>
    /// Dequeues the oldest buffer of encoded frames, or returns null if there is none. The buffer counts against the queue's limits until
    /// <see cref="Release"/>.
    /// </summary>
    public SendChunk? Take()
    {
        lock (_gate)
        {
            _tail = _chunks.Count > 1 ? _tail : null;
            return _chunks.TryDequeue(out SendChunk? chunk) ? chunk : null;
        }
    }

    /// <summary>Frees a written chunk's capacity and admits waiting senders.</summary>
    public void Release(SendChunk chunk)
    {
        lock (_gate)
        {
            _account.Release(chunk.Frames, chunk.Bytes);
            Keep(chunk);
            AdmitWaiters();
        }
    }

    /// <summary>Rejects new frames. Queued frames are still sent.</summary>
    public void Finish()
    {
        lock (_gate)
        {
            _isFinishing = true;
        }

        Ready.Raise();
    }

    /// <summary>
    /// Closes the queue and discards its frames. Returns their count, including frames that may have been partly written.
    /// </summary>
    public int Close()
    {
        lock (_gate)
        {
            int lost = _isClosed ? 0 : _account.Items;
            _isClosed = true;
            foreach (SendChunk chunk in _chunks.Concat(_spare))
            {
                chunk.Free();
            }

            _chunks.Clear();
            _spare.Clear();
            _tail = null;
            while (_waiters.Count > 0)
            {
                _waiters.Dequeue().Done.TrySetResult(SendOutcome.LinkDown);
            }

            Ready.Raise();
            return lost;
        }
    }

    private async ValueTask<SendOutcome> WaitAsync(FrameHeader header, PeerPayload payload, CancellationToken cancellationToken)
    {
        TaskCompletionSource<SendOutcome> done = new(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_gate)
        {
            if (_isClosed || _isFinishing)
            {
                return SendOutcome.LinkDown;
            }

            if (_waiters.Count >= WaitersMax)
            {
                return SendOutcome.QueueFull;
            }

            _waiters.Enqueue((header, payload, done));
            AdmitWaiters(); // Capacity may have been freed since TryAdd.
        }

        await using CancellationTokenRegistration cancelled = cancellationToken.UnsafeRegister(_ => Abandon(done, cancellationToken), null);
        return await done.Task;
    }

    private void Abandon(TaskCompletionSource<SendOutcome> done, CancellationToken token)
    {
        lock (_gate)
        {
            done.TrySetCanceled(token);
            AdmitWaiters();
        }
    }

    /// <summary>
    /// Queues the frames of blocked senders, in order, while there is capacity. Safe to call under the lock, because the senders'
    /// continuations run asynchronously.
    /// </summary>
    private void AdmitWaiters()
    {
        while (_waiters.TryPeek(out var waiter))
        {
            if (!waiter.Done.Task.IsCanceled)
            {
                if (!_account.TryTake(FrameCodec.HeaderBytes + waiter.Payload.Length))
                {
                    return;
                }

                Append(waiter.Header, waiter.Payload);
                waiter.Done.SetResult(SendOutcome.Queued);
                Ready.Raise();
            }

            _waiters.Dequeue();
        }
    }

    private void Append(in FrameHeader header, in PeerPayload payload)
    {
        int bytes = FrameCodec.HeaderBytes + payload.Length;
        if (_tail is null || !_tail.HasRoom(bytes))
        {
            _tail = bytes <= SendChunk.ChunkBytes && _spare.TryPop(out SendChunk? spare)
                ? spare
                : new SendChunk(Math.Max(bytes, SendChunk.ChunkBytes));
            _chunks.Enqueue(_tail);
        }

        _tail.Add(header, payload);
    }

    private void Keep(SendChunk chunk)
    {
        if (_isClosed || !chunk.IsShared || _spare.Count >= ChunksKept)
        {
            chunk.Free();
            return;
        }

        chunk.Clear();
        _spare.Push(chunk);
    }
}

/// <summary>The result of queueing a one-way message.</summary>
public enum SendOutcome
{
    /// <summary>Queued. The message can still be lost if the connection closes; see <see cref="IPeerObserver.Disconnected"/>.</summary>
    Queued = 0,

    /// <summary>The send queue is full. Nothing was sent.</summary>
    QueueFull,

    /// <summary>There is no connection now. Nothing was sent.</summary>
    LinkDown,
}
