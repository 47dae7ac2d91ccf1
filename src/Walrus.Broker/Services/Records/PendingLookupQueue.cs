using System.Collections.Concurrent;

namespace Walrus.Broker.Services;

/// <summary>
/// Preserves the order of appends that must wait for a topic lookup. The lookups run concurrently, so their timeouts do not add up, but the
/// appends to one topic start in arrival order.
/// </summary>
internal sealed class PendingLookupQueue
{
    private readonly Lock _gate = new();
    private readonly ConcurrentDictionary<TopicName, Task> _last = new();
    private volatile bool _isAnyLooking; // Avoids ConcurrentDictionary.IsEmpty, which takes all locks.

    /// <summary>Whether an append is waiting for a lookup of this topic.</summary>
    public bool IsLooking(TopicName name) => _isAnyLooking && _last.ContainsKey(name);

    /// <summary>Runs the lookup, then calls <paramref name="begin"/> after all earlier appends to the topic have started.</summary>
    public async ValueTask<T> RunAsync<T>(TopicName name, Func<ValueTask<TopicSearch>> look, Func<TopicSearch, ValueTask<T>> begin)
    {
        TaskCompletionSource begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Task before;
        lock (_gate)
        {
            before = _last.GetValueOrDefault(name) ?? Task.CompletedTask;
            _last[name] = begun.Task;
            _isAnyLooking = true;
        }

        ValueTask<T> append;
        try
        {
            Task<TopicSearch> looking = look().AsTask();
            await before;
            append = begin(await looking);
        }
        finally
        {
            lock (_gate)
            {
                if (_last.GetValueOrDefault(name) == begun.Task)
                {
                    _ = _last.TryRemove(name, out _);
                    _isAnyLooking = !_last.IsEmpty;
                }
            }

            begun.SetResult();
        }

        return await append;
    }
}
