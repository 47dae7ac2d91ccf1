namespace Walrus.Storage.Workers;

/// <summary>A thread pool job that coalesces requests. A request during execution queues it again.</summary>
internal abstract class PoolJob : IThreadPoolWorkItem
{
    private int _isQueued;

    /// <summary>Queues the job without allocating, unless it is already queued.</summary>
    public void RunSoon()
    {
        if (Volatile.Read(ref _isQueued) == 0 && Interlocked.Exchange(ref _isQueued, 1) == 0)
        {
            _ = ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }
    }

    /// <inheritdoc/>
    public void Execute()
    {
        _ = Interlocked.Exchange(ref _isQueued, 0);
        Run();
    }

    protected abstract void Run();
}
