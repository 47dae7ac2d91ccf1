using System.Collections.Concurrent;

namespace Walrus.Broker.Services;

/// <summary>
/// PUTs that had to look for their topic: those to one name begin one after the other in the order in which they came. They look at the same time, for a look
/// may take as long as there is no leader, and a crowd that writes to a topic that is gone would wait for all of them. Others are not held up.
/// </summary>
internal sealed class PendingLookupQueue
{
    private readonly Lock _gate = new();
    private readonly ConcurrentDictionary<TopicName, Task> _last = new();
    private volatile bool _isAnyLooking; // An empty dictionary takes all its locks to say that it is empty.

    /// <summary>True while that topic is being looked up.</summary>
    public bool IsLooking(TopicName name) => _isAnyLooking && _last.ContainsKey(name);

    /// <summary>Looks, then begins with what is known by then, when all earlier requests have begun; completes with the end of what was begun.</summary>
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
