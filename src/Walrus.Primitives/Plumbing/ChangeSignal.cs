using System.Runtime.ExceptionServices;

namespace Walrus;

/// <summary>
/// Wakes all waiters when something changes. A waiter gets a task from <see cref="Next"/>, rechecks its condition, and then awaits the
/// task. Allocates nothing while there are no waiters.
/// </summary>
internal sealed class ChangeSignal
{
    private TaskCompletionSource? _next;
    private WakeSignal? _first;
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

    /// <summary>
    /// Subscribes, and then waits for the next <see cref="Raise"/> unless <paramref name="hasChanged"/> returns true. The first waiter
    /// resumes through <see cref="RunQueue.Post"/>, and any others on the thread pool.
    /// </summary>
    public async ValueTask WaitUnlessAsync<TState>(Func<TState, bool> hasChanged, TState state, CancellationToken cancellationToken)
    {
        WakeSignal own = new();
        if (Interlocked.CompareExchange(ref _first, own, null) is not null)
        {
            Task next = Next();
            await (hasChanged(state) ? Task.CompletedTask : next.WaitAsync(cancellationToken));
            return;
        }

        try
        {
            if (hasChanged(state))
            {
                return;
            }

            using CancellationTokenRegistration registration = own.RaiseOn(cancellationToken);
            await (Volatile.Read(ref _ended) is null ? own.WaitAsync() : default);
            if (Volatile.Read(ref _first) != own)
            {
                return; // Raise has removed this waiter, so a later cancellation or end does not apply to it.
            }
        }
        finally
        {
            _ = Interlocked.CompareExchange(ref _first, null, own);
        }

        cancellationToken.ThrowIfCancellationRequested();
        if (Volatile.Read(ref _ended) is { } ended)
        {
            ExceptionDispatchInfo.Throw(ended);
        }
    }

    /// <summary>Wakes all current waiters. Their continuations never run inside this call.</summary>
    public void Raise()
    {
        // The fence orders the caller's change before the check for waiters. Volatile access does not order a store before a later load, so
        // without the fence a waiter could miss the change.
        Interlocked.MemoryBarrier();
        if (Volatile.Read(ref _first) is not null)
        {
            Interlocked.Exchange(ref _first, null)?.Raise();
        }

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
        Volatile.Read(ref _first)?.Raise();
    }
}
