namespace Walrus.Peers;

/// <summary>
/// A bounded queue that delivers one channel's inbound frames to its handlers in order. A slow channel blocks the connection's other
/// channels only when its queue is full.
/// </summary>
internal sealed class ChannelInbox(Func<InboxItem, ValueTask> handle, Action<InboxItem> drop)
{
    /// <summary>Maximum unprocessed messages per channel and connection. Reading pauses at this limit.</summary>
    public const int MessagesMax = 1_024;

    /// <summary>Maximum unprocessed message bytes per channel and connection. A single larger message is allowed.</summary>
    public const int BytesMax = 4 * 1024 * 1024;

    private readonly Lock _gate = new();
    private readonly Queue<InboxItem> _items = new();
    private readonly QueueAccount _account = new(MessagesMax, BytesMax);
    private readonly WakeSignal _added = new();
    private readonly WakeSignal _taken = new();
    private volatile bool _isClosed;

    /// <summary>Adds an item, waiting for capacity, or drops it after <see cref="Close"/>. Called only by the read loop.</summary>
    public async ValueTask AddAsync(InboxItem item)
    {
        while (!TryAdd(item))
        {
            if (_isClosed)
            {
                drop(item);
                return;
            }

            await _taken.WaitAsync();
        }

        _added.Raise();
    }

    /// <summary>Waits until the queue is empty or closed. Called only by the read loop.</summary>
    public async ValueTask EmptyAsync()
    {
        while (_account.Items > 0 && !_isClosed)
        {
            await _taken.WaitAsync();
        }
    }

    /// <summary>Passes queued items to the handler, one at a time, until <see cref="Close"/>. The handler must not throw.</summary>
    public async Task RunAsync()
    {
        while (!_isClosed)
        {
            if (!TryTake(out InboxItem item))
            {
                await _added.WaitAsync();
                continue;
            }

            await handle(item);
            lock (_gate)
            {
                _account.Release(1, item.Bytes);
            }

            _taken.Raise();
        }
    }

    /// <summary>Drops the queued items. <see cref="RunAsync"/> still finishes the current item. Thread-safe.</summary>
    public void Close()
    {
        InboxItem[] dropped;
        lock (_gate)
        {
            _isClosed = true;
            dropped = [.. _items];
            _items.Clear();
        }

        Array.ForEach(dropped, drop);
        _added.Raise();
        _taken.Raise();
    }

    private bool TryAdd(in InboxItem item)
    {
        lock (_gate)
        {
            if (_isClosed || !_account.TryTake(item.Bytes))
            {
                return false;
            }

            _items.Enqueue(item);
            return true;
        }
    }

    private bool TryTake(out InboxItem item)
    {
        lock (_gate)
        {
            return _items.TryDequeue(out item);
        }
    }
}

/// <summary>A queued one-way message, or a request if <paramref name="Call"/> is set.</summary>
internal readonly record struct InboxItem(FrameHeader Header, Registration Registration, PooledPayload Payload, RunningCall? Call)
{
    /// <summary>
    /// The bytes that count toward the queue's limit. Zero for a request, because <see cref="CallTable"/> limits request bytes.
    /// </summary>
    public int Bytes => Payload.Length;
}
