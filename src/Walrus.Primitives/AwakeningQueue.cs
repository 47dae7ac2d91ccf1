using System.Collections.Concurrent;

namespace Walrus;

/// <summary>A continuation queue. Resumes many awaiting callers with a few thread pool work items instead of one each.</summary>
/// <remarks>A blocking continuation cannot stall the queue: if more are queued, another worker is scheduled first.</remarks>
public sealed class AwakeningQueue : IThreadPoolWorkItem
{
    private readonly ConcurrentQueue<IAwakened> _done = new();
    private int _isThreadCalled;

    /// <summary>Queues a caller to be resumed on the thread pool.</summary>
    public void Add(IAwakened caller)
    {
        _done.Enqueue(caller);
        CallThread();
    }

    /// <inheritdoc/>
    void IThreadPoolWorkItem.Execute()
    {
        Volatile.Write(ref _isThreadCalled, 0);

        // If the loop below misses a concurrent Add, that Add sees the cleared flag and schedules another worker.
        Interlocked.MemoryBarrier();
        while (_done.TryDequeue(out IAwakened? caller))
        {
            if (!_done.IsEmpty)
            {
                CallThread();
            }

            caller.Resume();
        }
    }

    private void CallThread()
    {
        Interlocked.MemoryBarrier();
        if (Volatile.Read(ref _isThreadCalled) == 0 && Interlocked.Exchange(ref _isThreadCalled, 1) == 0)
        {
            _ = ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }
    }
}

/// <summary>A continuation that waits in an <see cref="AwakeningQueue"/>.</summary>
public interface IAwakened
{
    /// <summary>Runs the continuation on the current thread.</summary>
    void Resume();
}
