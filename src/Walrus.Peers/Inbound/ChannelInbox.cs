namespace Walrus.Peers;

/// <summary>
/// What a connection has brought for one channel and its handlers have not taken, and the loop that gives it to them, one at a time. The connection's reader
/// waits while it is full. So a channel that is slow keeps its own order and does not hold up the others, until it is full.
/// </summary>
internal sealed class ChannelInbox(Func<InboxItem, ValueTask> handle, Action<InboxItem> drop)
{
    private readonly Lock _gate = new();
    private readonly Queue<InboxItem> _items = new();
    private readonly QueueAccount _account = new(Limits.PeerInboxMessagesMax, Limits.PeerInboxBytesMax);
    private readonly WakeSignal _added = new();
    private readonly WakeSignal _taken = new();
    private volatile bool _isClosed;

    /// <summary>Adds an item, after waiting for room. The reader's own method. After <see cref="Close"/> items are dropped.</summary>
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

    /// <summary>Completes when everything was handled, or the inbox was closed. The reader's own method, too.</summary>
    public async ValueTask EmptyAsync()
    {
        while (_account.Items > 0 && !_isClosed)
        {
            await _taken.WaitAsync();
        }
    }

    /// <summary>Handles items until <see cref="Close"/>. The handling function does not throw.</summary>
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

    /// <summary>Drops what waits; the item that is being handled is waited for by <see cref="RunAsync"/>. From any thread.</summary>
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

/// <summary>What waits for a channel's turn: a one-way message with its payload, or a call that has its own.</summary>
internal readonly record struct InboxItem(FrameHeader Header, Registration Registration, PooledPayload Payload, RunningCall? Call)
{
    /// <summary>What it counts for in the inbox; calls are counted elsewhere.</summary>
    public int Bytes => Payload.Length;
}
