namespace Walrus;

/// <summary>A thread-safe pool of up to <paramref name="keptMax"/> objects. Per-processor stacks reduce contention.</summary>
internal sealed class FreeList<T>(int keptMax)
    where T : class
{
    private const int StacksMax = 8;
    private const int StackItemsMax = 8_192;

    private readonly ProcessorStack[] _stacks =
        MakeStacks(Math.Clamp(Math.Min(Environment.ProcessorCount, keptMax), 1, StacksMax), keptMax);

    /// <summary>Returns a pooled object, or null if the pool is empty.</summary>
    public T? Take()
    {
        T? item = null;
        for (int own = Thread.GetCurrentProcessorId(), i = 0; item is null && i < _stacks.Length; i++)
        {
            item = _stacks[(own + i) % _stacks.Length].Pop();
        }

        return item;
    }

    /// <summary>Adds <paramref name="item"/> to the pool. Returns false if the pool is full; the caller then still owns the item.</summary>
    public bool Keep(T item)
    {
        bool isKept = false;
        for (int own = Thread.GetCurrentProcessorId(), i = 0; !isKept && i < _stacks.Length; i++)
        {
            isKept = _stacks[(own + i) % _stacks.Length].TryPush(item);
        }

        return isKept;
    }

    private static ProcessorStack[] MakeStacks(int count, int retainedMax) =>
        [.. Enumerable.Range(0, count).Select(_ => new ProcessorStack(Math.Clamp(retainedMax / count, 0, StackItemsMax)))];

    /// <summary>
    /// One processor's stack of pooled objects. Its array is allocated at full size up front, which separates the stacks in memory and
    /// avoids false sharing. No code under its lock can throw.
    /// </summary>
    private sealed class ProcessorStack(int capacity)
    {
        private readonly Stack<T> _items = new(capacity);
        private SpinLock _gate = new(enableThreadOwnerTracking: false);

        public T? Pop()
        {
            bool isEntered = false;
            _gate.Enter(ref isEntered);
            _ = _items.TryPop(out T? item);
            _gate.Exit(useMemoryBarrier: false);
            return item;
        }

        public bool TryPush(T item)
        {
            bool isEntered = false;
            _gate.Enter(ref isEntered);
            bool hasRoom = _items.Count < capacity;
            if (hasRoom)
            {
                _items.Push(item);
            }

            _gate.Exit(useMemoryBarrier: false);
            return hasRoom;
        }
    }
}
