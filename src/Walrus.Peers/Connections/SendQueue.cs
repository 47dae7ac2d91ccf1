namespace Walrus.Peers;

/// <summary>
/// Frames on their way to one connection, bounded in bytes and number. Many put in, in the order of their calls; one takes out, as many at once as there are.
/// A frame is encoded when it is put in, so its payload belongs to the sender again. In steady state nothing is allocated.
/// </summary>
internal sealed class SendQueue(int framesMax, long bytesMax)
{
    private readonly Lock _gate = new();
    private readonly QueueAccount _account = new(framesMax, bytesMax);
    private readonly Queue<SendChunk> _chunks = new();
    private readonly Stack<SendChunk> _spare = new();
    private readonly Queue<(FrameHeader Header, PeerPayload Payload, TaskCompletionSource<SendOutcome> Done)> _waiters = new();
    private SendChunk? _tail; // The last of the chunks, until it is taken.
    private bool _isFinishing;
    private bool _isClosed;

    /// <summary>Raised when there is something to take, or nothing will ever be again.</summary>
    public WakeSignal Ready { get; } = new();

    /// <summary>Nothing waits and nothing more will come: the taker may stop.</summary>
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

    /// <summary>Frames that wait or are being written.</summary>
    public int Frames => _account.Items;

    /// <summary>
    /// Queues a frame if there is room now. <paramref name="isForced"/>: also without room, for frames whose number is bounded by other means.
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
    /// Queues a frame, after waiting for room behind those that wait already. The payload must not change until the task has completed.
    /// <see cref="SendOutcome.QueueFull"/> only when <see cref="Limits.PeerSendWaitersMax"/> wait. Cancelling takes the frame back.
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

    /// <summary>Takes the oldest frames off; their room is held until <see cref="Release"/>.</summary>
    public SendChunk? Take()
    {
        lock (_gate)
        {
            _tail = _chunks.Count > 1 ? _tail : null;
            return _chunks.TryDequeue(out SendChunk? chunk) ? chunk : null;
        }
    }

    /// <summary>A taken chunk was handed to the network: its room goes to waiting senders. The taker then looks for more.</summary>
    public void Release(SendChunk chunk)
    {
        lock (_gate)
        {
            _account.Release(chunk.Frames, chunk.Bytes);
            Keep(chunk);
            AdmitWaiters();
        }
    }

    /// <summary>Nothing more is put in; what waits is still taken out.</summary>
    public void Finish()
    {
        lock (_gate)
        {
            _isFinishing = true;
        }

        Ready.Raise();
    }

    /// <summary>Gives up what waits, and says how many frames that were. The taker's chunk counts too: how much of it arrived is unknown.</summary>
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

            if (_waiters.Count >= Limits.PeerSendWaitersMax)
            {
                return SendOutcome.QueueFull;
            }

            _waiters.Enqueue((header, payload, done));
            AdmitWaiters(); // Room may have come between the two looks.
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

    /// <summary>Queues waiting frames as far as there is room, in order. Senders and the taker go on elsewhere, so holding the lock does no harm.</summary>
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
            _tail = bytes <= Limits.PeerSendChunkBytes && _spare.TryPop(out SendChunk? spare)
                ? spare
                : new SendChunk(Math.Max(bytes, Limits.PeerSendChunkBytes));
            _chunks.Enqueue(_tail);
        }

        _tail.Add(header, payload);
    }

    private void Keep(SendChunk chunk)
    {
        if (_isClosed || !chunk.IsShared || _spare.Count >= Limits.PeerSendChunksKept)
        {
            chunk.Free();
            return;
        }

        chunk.Clear();
        _spare.Push(chunk);
    }
}

/// <summary>What became of a message that was to be sent.</summary>
public enum SendOutcome
{
    /// <summary>It waits for the network. It may still be lost with its connection; <see cref="IPeerObserver.Disconnected"/> tells.</summary>
    Queued = 0,

    /// <summary>Too much waits already. Nothing was sent.</summary>
    QueueFull,

    /// <summary>There is no connection now. Nothing was sent.</summary>
    LinkDown,
}
