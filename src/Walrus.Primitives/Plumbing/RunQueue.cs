namespace Walrus;

/// <summary>
/// Lets the thread that handles an event also run the continuations that the event causes, so that no other thread must wake up
/// (docs/internals/request-path.md). A posted item starts after the current one has returned, and therefore never under a lock.
/// </summary>
/// <remarks>An item may block. The queue's owner must therefore call <see cref="Spill"/> from another thread if a run takes long.</remarks>
internal sealed class RunQueue
{
    /// <summary>An event that wakes more waiters than this is worth the thread pool's parallelism.</summary>
    internal const int Capacity = 16;

    /// <summary>Set only during a run, on a thread of the queue's owner. Nodes in one process share nothing here.</summary>
    private static readonly ThreadLocal<RunQueue?> Current = new();

    private readonly Lock _gate = new();
    private readonly Queue<IThreadPoolWorkItem> _items = new(Capacity);
    private IThreadPoolWorkItem? _last;
    private volatile bool _isOpen;

    /// <summary>True if the calling thread is in a run that has not been spilled.</summary>
    public static bool IsRunning => Current.Value is { _isOpen: true };

    /// <summary>Queues an item on the calling thread's queue if it has one with capacity, and otherwise on the thread pool.</summary>
    public static void Post(IThreadPoolWorkItem item, bool preferLocal = false)
    {
        if (Current.Value?.TryAdd(item) != true)
        {
            _ = ThreadPool.UnsafeQueueUserWorkItem(item, preferLocal);
        }
    }

    /// <summary>
    /// Queues an item that is expected to block, to run when no other item waits. Posting it again before it runs has no effect. Returns
    /// false if the calling thread has no queue, or already has another such item.
    /// </summary>
    public static bool TryPostLast(IThreadPoolWorkItem item)
    {
        if (Current.Value is not { } queue)
        {
            return false;
        }

        lock (queue._gate)
        {
            return queue._isOpen && (queue._last ??= item) == item;
        }
    }

    /// <summary>Starts a run: the calling thread's posts go to this queue. The same thread must then call <see cref="Drain"/>.</summary>
    public void Open()
    {
        Current.Value = this;
        _isOpen = true;
    }

    /// <summary>Runs the posted items in order until none is left, and ends the run.</summary>
    public void Drain()
    {
        ExecutionContext? clean = ExecutionContext.Capture();
        while (Take() is { } item)
        {
            item.Execute();
            if (clean is not null)
            {
                ExecutionContext.Restore(clean); // As on the thread pool, an item's async locals must not reach the next item.
            }
        }

        Current.Value = null;
    }

    /// <summary>Moves the waiting items, and any that the current run posts later, to the thread pool. Thread-safe.</summary>
    public void Spill()
    {
        _isOpen = false;
        while (Take() is { } item)
        {
            _ = ThreadPool.UnsafeQueueUserWorkItem(item, preferLocal: false);
        }
    }

    private bool TryAdd(IThreadPoolWorkItem item)
    {
        lock (_gate)
        {
            bool fits = _isOpen && _items.Count < Capacity;
            if (fits)
            {
                _items.Enqueue(item);
            }

            return fits;
        }
    }

    private IThreadPoolWorkItem? Take()
    {
        lock (_gate)
        {
            if (!_items.TryDequeue(out IThreadPoolWorkItem? item))
            {
                (item, _last) = (_last, null);
            }

            return item;
        }
    }
}
