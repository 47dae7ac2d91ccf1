namespace Walrus.Storage.Workers;

/// <summary>Work for the thread pool that is queued once, however often it is asked for meanwhile. A request while it runs queues it again.</summary>
internal abstract class PoolJob : IThreadPoolWorkItem
{
    private int _isQueued;

    /// <summary>Allocates nothing.</summary>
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
