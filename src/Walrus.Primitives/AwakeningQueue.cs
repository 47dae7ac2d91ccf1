using System.Collections.Concurrent;

namespace Walrus;

/// <summary>A continuation queue. Resumes many awaiting callers with a few thread pool work items instead of one each.</summary>
/// <remarks>
/// A continuation that blocks cannot stall the queue. If more continuations are waiting, another work item is scheduled before the current
/// continuation runs.
/// </remarks>
internal sealed class AwakeningQueue : IThreadPoolWorkItem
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

        // The barrier clears the flag before the queue is read. If the loop below misses an item that is added concurrently, Add therefore
        // sees the cleared flag and schedules another work item.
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
            RunQueue.Post(this);
        }
    }
}

/// <summary>A continuation that waits in an <see cref="AwakeningQueue"/>.</summary>
internal interface IAwakened
{
    /// <summary>Runs the continuation on the current thread.</summary>
    void Resume();
}
