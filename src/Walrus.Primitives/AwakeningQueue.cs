using System.Collections.Concurrent;

namespace Walrus;

/// <summary>
/// Resumes callers whose appends have completed, in batches on the thread pool: a group of hundreds costs a few work items instead of one each (measured with
/// 512 callers: see docs/engine.md).
/// </summary>
/// <remarks>
/// A continuation that blocks cannot stall the queue, even if it waits for an append queued after it: while more callers wait, another worker is requested
/// before a continuation runs.
/// </remarks>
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

        // An Add that the loop below misses finds the flag cleared and requests a worker.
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
    /// <summary>Runs what the caller does next, on this thread.</summary>
    void Resume();
}
