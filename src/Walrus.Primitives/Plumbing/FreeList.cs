using System.Collections.Concurrent;
using System.ComponentModel;

namespace Walrus;

/// <summary>Keeps up to <paramref name="keptMax"/> objects for reuse. Thread-safe.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class FreeList<T>(int keptMax)
    where T : class
{
    private readonly ConcurrentQueue<T> _free = new();
    private int _count;

    /// <summary>A kept object; null when there is none.</summary>
    public T? Take()
    {
        if (_free.TryDequeue(out T? item))
        {
            _ = Interlocked.Decrement(ref _count);
        }

        return item;
    }

    /// <summary>Keeps <paramref name="item"/>; false when the list is full and the caller still owns it.</summary>
    public bool Keep(T item)
    {
        if (Interlocked.Increment(ref _count) > keptMax)
        {
            _ = Interlocked.Decrement(ref _count);
            return false;
        }

        _free.Enqueue(item);
        return true;
    }
}
