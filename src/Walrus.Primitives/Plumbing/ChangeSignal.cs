using System.ComponentModel;

namespace Walrus;

/// <summary>
/// Wakes all waiters when something changes. A waiter gets a task from <see cref="Next"/>, rechecks its condition, and then awaits the
/// task. Allocates nothing while there are no waiters.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ChangeSignal
{
    private TaskCompletionSource? _next;
    private Exception? _ended;

    /// <summary>Returns a task that completes at the next <see cref="Raise"/>, or faults once <see cref="End"/> is called.</summary>
    public Task Next()
    {
        if (Volatile.Read(ref _ended) is { } ended)
        {
            return Task.FromException(ended);
        }

        TaskCompletionSource? current = Volatile.Read(ref _next);
        if (current is null)
        {
            var fresh = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            current = Interlocked.CompareExchange(ref _next, fresh, null) ?? fresh;
        }

        if (Volatile.Read(ref _ended) is { } late)
        {
            _ = current.TrySetException(late);
        }

        return current.Task;
    }

    /// <summary>Wakes all current waiters. Their continuations run on the thread pool.</summary>
    public void Raise()
    {
        // The fence orders the caller's change before the check for waiters. Volatile access does not order a store before a later load, so
        // without the fence a waiter could miss the change.
        Interlocked.MemoryBarrier();
        if (Volatile.Read(ref _next) is not null)
        {
            Interlocked.Exchange(ref _next, null)?.TrySetResult();
        }
    }

    /// <summary>Ends the signal permanently. All current and future waiters fail with <paramref name="reason"/>.</summary>
    public void End(Exception reason)
    {
        Volatile.Write(ref _ended, reason);
        Interlocked.Exchange(ref _next, null)?.TrySetException(reason);
    }
}
