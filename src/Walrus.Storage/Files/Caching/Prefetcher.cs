namespace Walrus.Storage.Files.Caching;

/// <summary>
/// Runs prefetches on threads of its own, because pool threads may all be waiting for the same disk. The threads start on demand and
/// exit when idle. Thread-safe.
/// </summary>
internal sealed class Prefetcher(Action<CachedFile, int, int> prefetch)
{
    private const int ThreadsMax = 2;
    private const int QueuedMax = 64;

    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(1);

    private readonly Queue<(CachedFile File, int First, int End)> _queue = [];
    private int _threads;

    /// <summary>Requests a range of blocks, unless the queue is full. <paramref name="end"/> is exclusive.</summary>
    public void Add(CachedFile file, int first, int end)
    {
        lock (_queue)
        {
            if (_queue.Count == QueuedMax)
            {
                return;
            }

            _queue.Enqueue((file, first, end));
            Monitor.Pulse(_queue);
            if (_threads == ThreadsMax)
            {
                return;
            }

            _threads++;
        }

        new Thread(Run) { IsBackground = true, Name = "walrus-prefetch" }.UnsafeStart();
    }

    private void Run()
    {
        while (Take() is var (file, first, end))
        {
            prefetch(file, first, end);
        }
    }

    private (CachedFile File, int First, int End)? Take()
    {
        lock (_queue)
        {
            while (_queue.Count == 0)
            {
                if (!Monitor.Wait(_queue, IdleTimeout) && _queue.Count == 0)
                {
                    _threads--;
                    return null;
                }
            }

            return _queue.Dequeue();
        }
    }
}
