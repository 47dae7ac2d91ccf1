namespace Walrus.Client;

/// <summary>
/// Adds threads to the thread pool while handlers block all that it has. Lock renewals, timeouts and sockets run on that pool, and it grows
/// by itself only about twice a second. The watch has its own thread while a consumer runs, and then restores the pool. Thread-safe.
/// </summary>
internal sealed class BlockedThreadWatch : IThreadPoolWorkItem
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    // The pool's minimum belongs to the process, and is read and written in two steps.
    private static readonly Lock PoolGate = new();

    private readonly object _gate = new();
    private int _consumers;
    private int _handlers;
    private bool _hasThread;
    private volatile bool _isProbeQueued;
    private volatile bool _isPoolFixed;

    /// <summary>True once the pool has been blocked and could not grow, as with the runtime's setting ThreadPool.MinThreads.</summary>
    public bool IsPoolFixed => _isPoolFixed;

    public void AddConsumer()
    {
        lock (_gate)
        {
            _consumers++;
            if (!_hasThread)
            {
                new Thread(Watch) { IsBackground = true, Name = "Walrus handlers" }.UnsafeStart();
                _hasThread = true;
            }
        }
    }

    public void RemoveConsumer()
    {
        lock (_gate)
        {
            _consumers--;
            Monitor.Pulse(_gate);
        }
    }

    public void AddHandler() => Interlocked.Increment(ref _handlers);

    public void RemoveHandler() => Interlocked.Decrement(ref _handlers);

    void IThreadPoolWorkItem.Execute() => _isProbeQueued = false;

    private static bool TryChangeMinThreads(int change)
    {
        lock (PoolGate)
        {
            ThreadPool.GetMinThreads(out int workers, out int completionPorts);
            return change == 0 || ThreadPool.SetMinThreads(workers + change, completionPorts);
        }
    }

    private void Watch()
    {
        int added = 0;
        while (WaitForNextCheck())
        {
            int handlers = Volatile.Read(ref _handlers);
            if (_isProbeQueued)
            {
                // Further handlers wait in the pool's queue, so the pool doubles until the probe runs.
                int step = Math.Clamp((2 * handlers) - added, 0, ThreadPool.ThreadCount);
                if (TryChangeMinThreads(step))
                {
                    added += step;
                }
                else
                {
                    _isPoolFixed = true;
                }
            }
            else if (handlers > 0)
            {
                _isProbeQueued = true;
                ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
            }
        }

        _ = TryChangeMinThreads(-added);
    }

    private bool WaitForNextCheck()
    {
        lock (_gate)
        {
            if (_consumers > 0)
            {
                _ = Monitor.Wait(_gate, Interval);
            }

            _hasThread = _consumers > 0;
            return _hasThread;
        }
    }
}
