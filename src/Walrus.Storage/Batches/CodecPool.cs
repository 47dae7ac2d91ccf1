using System.Collections.Concurrent;
using Walrus.Storage.Inspection;

namespace Walrus.Storage.Batches;

/// <summary>
/// Pools codec contexts, which take several hundred kilobytes each. After the pool is disposed, it disposes any context that is returned to
/// it.
/// </summary>
internal sealed class CodecPool<T>(Func<T> make) : IDisposable
    where T : IDisposable
{
    private readonly ConcurrentQueue<T> _pool = new();
    private volatile bool _isDisposed;

    public T Take() => _pool.TryDequeue(out T? kept) ? kept : make();

    public void Return(T used)
    {
        _pool.Enqueue(used);
        Trim();
    }

    public void Dispose()
    {
        _isDisposed = true;
        Trim();
    }

    private void Trim()
    {
        while (_pool.Count > (_isDisposed ? 0 : Codecs.ContextsKept) && _pool.TryDequeue(out T? kept))
        {
            kept.Dispose();
        }
    }
}
