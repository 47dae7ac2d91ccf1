namespace Walrus.Cluster;

/// <summary>
/// A manual-reset event with one waiter. The waiter calls <see cref="Reset"/>, checks its condition and then waits. Thread-safe.
/// </summary>
internal sealed class AsyncResetEvent
{
    private readonly ChangeSignal _changed = new();
    private TaskCompletionSource _source = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes when the event is set.</summary>
    public Task WhenSet => Volatile.Read(ref _source).Task;

    public void Set()
    {
        Interlocked.MemoryBarrier(); // The caller's change must be visible to a waiter that resets the event concurrently.
        if (Volatile.Read(ref _source).TrySetResult())
        {
            _changed.Raise();
        }
    }

    public void Reset()
    {
        if (WhenSet.IsCompleted)
        {
            _ = Interlocked.Exchange(ref _source, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        }
    }

    /// <summary>
    /// Waits for the event. A timeout or cancellation sets the event instead of throwing, because both are routine in long polls.
    /// </summary>
    public async ValueTask WaitAsync(TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken)
    {
        if (WhenSet is { IsCompleted: false } set)
        {
            TimeSpan due = TimeSpan.FromMilliseconds(Math.Max(0, Math.Ceiling(timeout.TotalMilliseconds)));
            using ITimer timer = time.CreateTimer(SetState, this, due, Timeout.InfiniteTimeSpan);
            using CancellationTokenRegistration registration = cancellationToken.UnsafeRegister(SetState, this);

            // Awaiting the task itself would always resume on the thread pool.
            while (!set.IsCompleted)
            {
                await _changed.WaitUnlessAsync(static task => task.IsCompleted, set, CancellationToken.None);
            }
        }
    }

    private static void SetState(object? state) => ((AsyncResetEvent)state!).Set();
}
